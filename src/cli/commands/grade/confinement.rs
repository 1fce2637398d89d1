//! Decides whether submissions are confined. Grading goes on without that only if the teacher allows it.

use super::Grade;
use super::inputs::Inputs;
use crate::error::CliError;
use crate::output::message;
use pessimist_grading::{Confinement, Gap};
use pessimist_trace::files::user_folder;
use std::path::{Path, PathBuf};

/// Returns the confinement of a grading. It has a gap if the system cannot confine.
pub(super) fn confinement(grade: &Grade, inputs: &Inputs, work: &Path) -> Result<Confinement, CliError> {
    let assignment = inputs.definition.as_ref().and_then(|definition| definition.path.clone());
    let state = user_folder("XDG_STATE_HOME", ".local/state");
    let named = [&grade.reports, &grade.out, &grade.roster, &grade.memos, &assignment, &state];
    let mut secret: Vec<PathBuf> = named.into_iter().flatten().cloned().collect();
    secret.extend([inputs.folder.clone(), work.to_owned(), PathBuf::from(".")]);

    let confinement = Confinement::hiding(&secret);
    if let Some(note) = confinement.fit_to_system() {
        message!("note: {note}");
    }
    confinement.gaps().iter().try_for_each(|gap| go_on_with(grade, gap))?;
    Ok(confinement)
}

/// Checks the gaps that single languages have needed while the grading was prepared, which runs only the assignment's own code.
pub(super) fn check_languages(grade: &Grade, confinement: &Confinement) -> Result<(), CliError> {
    confinement.gaps().iter().filter(|gap| gap.language.is_some()).try_for_each(|gap| go_on_with(grade, gap))
}

fn go_on_with(grade: &Grade, gap: &Gap) -> Result<(), CliError> {
    // Writing cases runs only the assignment's own code.
    if grade.cases {
        return Ok(());
    }

    let (dangers, why) = (gap.dangers(), &gap.why);
    let submissions = gap.language.map_or("submissions".to_owned(), |name| format!("submissions in {name}"));
    if grade.allow_unconfined {
        message!("warning: {submissions} {dangers}, because this system cannot confine them: {why}");
        return Ok(());
    }

    let cure = match gap.language {
        Some(name) => format!("Install {name} from the system's packages or from conda-forge."),
        None => "Grade on a machine with a recent Linux.".to_owned(),
    };
    Err(CliError::wrong(format!(
        "no submission was graded, because this system cannot confine {submissions}: {why}\n\
         {cure}\n\
         In a container or a virtual machine that has nothing to steal, go on with --allow-unconfined: {submissions} then {dangers}."
    )))
}
