//! The work of teams. Its name has the form of one student's, but the number in it means something else.
//!
//! | platform | name | number | source |
//! |---|---|---|---|
//! | Moodle | the team's | the team's, which can also be the number of any participant | `get_student_prefix` in `mod/assign/classes/downloader.php` |
//! | older Moodle, with a folder for each member | `Red-Ada Lovelace` | the participant's | `download_submissions` in `mod/assign/locallib.php` |
//! | Canvas | the team's | the ID of one member | `representatives` in the model of an assignment |
//!
//! Moodle's worksheet has a column for the team if the assignment has teams (`mod/assign/gradingtable.php`). Canvas's export has none.

use super::keys::{Key, words};
use super::platforms::{CANVAS, MOODLE};
use super::{Roster, Student};
use pessimist_course::handing_in::listing::archive_stem;

/// Returns the keys of a team's name in the roster or in a folder, the more precise one first.
pub(super) fn keys_of(team: &str) -> Vec<Key> {
    // Moodle writes a space for `_`. Both platforms drop signs, and Moodle may first write `&` as HTML.
    let exact = Key::Team(team.replace('_', " ").trim().to_lowercase());
    let letters = Key::TeamLetters(words(&team.replace("amp;", "")).concat());
    [exact, letters].into_iter().filter(|_| !words(team).is_empty()).collect()
}

impl Student {
    /// Returns whether the name in a folder of Moodle can be this student's. One common word is enough, because the number must fit too,
    /// and unpacking can damage letters. If marking is anonymous, the name is the word before the participant's number.
    pub(super) fn fits_moodle_name(&self, name: &str) -> bool {
        let found = words(name);
        let texts = self.keys.iter().filter_map(|key| match key {
            Key::Text(text) if !text.contains('@') => Some(words(text.trim_end_matches(char::is_numeric))),
            _ => None,
        });
        let mut own = texts.flat_map(|words| [words.concat()].into_iter().chain(words));
        own.any(|word| !word.chars().all(char::is_numeric) && (found.contains(&word) || found.concat() == word))
    }

    /// Returns whether the name in a file of Canvas is that of this student or of the student's team.
    fn fits_canvas_name(&self, name: &str) -> bool {
        let letters = words(name).concat();
        let is_team = keys_of(name).iter().any(|key| self.keys.contains(key));
        is_team || words(&self.name).iter().all(|word| letters.contains(word))
    }
}

impl Roster {
    /// Marks the students without a folder whose work can be in the folder of a team, or in one that belongs to nobody. Returns the reasons, each once.
    pub(crate) fn add_doubts(&mut self, folders: &[String], assigned: &[Option<usize>]) -> Vec<String> {
        const HELP: &str = "if it is a team's, add a column \"group\" with the team of each student to the roster; \
                            otherwise name it in a column \"folder\"";
        let for_all = self.students.iter().zip(assigned).find_map(|(student, folder)| {
            let folder = &folders[(*folder)?];
            let found = CANVAS.captures(folder).filter(|_| student.folder.is_empty())?;
            let is_other =
                student.keys.contains(&Key::CanvasId(found[2].to_owned())) && !student.fits_canvas_name(&found[1]);
            is_other.then(|| format!("{folder} has the ID of {}, but another name; {HELP}", student.label()))
        });
        let unlisted = folders.iter().enumerate().filter(|(index, _)| !assigned.contains(&Some(*index)));
        let numbered = |(_, folder): (usize, &String)| {
            Some((Key::MoodleParticipant(MOODLE.captures(folder)?.get(2)?.as_str().to_owned()), folder.clone()))
        };
        let unlisted: Vec<(Key, String)> = unlisted.filter_map(numbered).collect();
        let for_all = for_all.or_else(|| self.describe_stray(folders, assigned));
        let mut reasons = Vec::new();
        for (student, _) in self.students.iter_mut().zip(assigned).filter(|(_, folder)| folder.is_none()) {
            let own = unlisted.iter().find(|(key, _)| student.team.is_empty() && student.keys.contains(key));
            let own = own.map(|(_, folder)| {
                format!("{folder} has the number of {}, but another name; {HELP}", student.label())
            });
            student.doubt = own.or_else(|| for_all.clone());
            if let Some(why) = student.doubt.clone().filter(|why| !reasons.contains(why)) {
                reasons.push(why);
            }
        }
        reasons
    }

    /// Describes the folders that fit no student, if there are any.
    fn describe_stray(&self, folders: &[String], assigned: &[Option<usize>]) -> Option<String> {
        let stems: Vec<String> = folders.iter().map(|name| archive_stem(name).unwrap_or(name).to_owned()).collect();
        let is_stray =
            |(index, students): (usize, &Vec<usize>)| students.is_empty() && !assigned.contains(&Some(index));

        // Students read this reason, so it does not name the folders.
        let reason = "a folder belongs to nobody in the roster, and may have this student's work; \
                      name it in a column \"folder\", or move it away";
        self.candidates(&stems).iter().enumerate().any(is_stray).then(|| reason.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WORKSHEET: &str = "Identifier,Full name,Group\nParticipant 11,Ann Alder,Red\nParticipant 12,Bo Birch,Red\n\
                             Participant 13,Cy Cedar,R&D_2\nParticipant 14,Di Dogwood,Default group\n";

    /// Returns the index of each student's folder, with `-` for none and `?` for a doubt.
    fn assigned(roster: &str, folders: &[&str]) -> Result<String, String> {
        let mut roster = Roster::read(roster.as_bytes()).unwrap();
        let folders: Vec<String> = folders.iter().map(|it| it.replace('*', "_assignsubmission_file")).collect();
        let assigned = roster.folders(&folders)?;
        roster.add_doubts(&folders, &assigned);
        let sign = |(student, folder): (&Student, Option<usize>)| {
            folder.map_or(if student.doubt.is_some() { "?" } else { "-" }.to_owned(), |index| index.to_string())
        };
        Ok(roster.students.iter().zip(assigned).map(sign).collect())
    }

    #[test]
    fn a_team_of_moodle_gets_its_folder_whatever_the_number_is() {
        for name in ["RD 2_11*", "Ramp;D 2_11*"] {
            assert_eq!(assigned(WORKSHEET, &["Red_13*", name, "Default group*"]).unwrap(), "0012");
        }
        assert_eq!(assigned(WORKSHEET, &["Red_13*", "Green 14_14*"]).unwrap(), "00??");
        assert_eq!(
            assigned("Identifiant,Groupe\nParticipant11,Red\nParticipant13,Blue\n", &["Red_13*"]).unwrap(),
            "0-"
        );
        assert_eq!(assigned("name,team\nAnn,1.1\nBo,11\nCy,11\n", &["11_5*", "1.1_6*"]).unwrap(), "100");
        assert!(assigned("name,team\nAnn,red\nBo,Red\n", &["Red_5*"]).unwrap_err().contains("both students"));
    }

    #[test]
    fn nobody_gets_0_points_while_a_folder_belongs_to_nobody() {
        assert_eq!(assigned("login\nada\nbo\n", &["bo"]).unwrap(), "-0");
        assert_eq!(assigned("login\nada\nbo\n", &["bo", "adaalder1"]).unwrap(), "?0");
    }

    #[test]
    fn the_number_of_a_participant_counts_only_with_the_name() {
        let older = ["Red-Bo Birch_12*_", "Red-Participant_11*_", "Cy C├⌐dar_13*"];
        assert_eq!(assigned(WORKSHEET, &older).unwrap(), "102-");
        assert_eq!(assigned("ID,Status\nTeilnehmer/in11,\n", &["Teilnehmerin_11*"]).unwrap(), "0");
        let without_teams = WORKSHEET.replace("Group\n", "Room\n");
        assert_eq!(assigned(&without_teams, &["Team 13_13*", "Ann Alder_11*"]).unwrap(), "1???");
    }

    #[test]
    fn the_other_members_of_a_team_in_canvas_do_not_get_0_points() {
        let export =
            "Student,ID,Section,Group\n\"Alder, Ann\",101,A,Team 1\n\"Birch, Bo\",102,A,Team 1\n\"Ek, Cy\",103,A,\n";
        assert_eq!(assigned(export, &["team1_102_canvas"]).unwrap(), "00-");
        let without_teams = export.replace("Group", "Room");
        assert_eq!(assigned(&without_teams, &["team1_102_canvas"]).unwrap(), "?0?");
        assert_eq!(assigned(&without_teams, &["birchbo_102_canvas", "cyek_103_7_lab"]).unwrap(), "-01");
    }
}
