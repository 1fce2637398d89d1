//! The names above the lanes of a diagram.

use pessimist_trace::{cut, plain, width};

/// Shortens names to a width, so that they still differ. A name keeps its start, or else its end, or else gets its number.
pub fn short_names(names: &[String], room: usize, mark: &str) -> Vec<String> {
    let reversed = |text: &str| text.chars().rev().collect::<String>();
    let starts: Vec<String> = names.iter().map(|name| cut(&plain(name), room, mark)).collect();
    let ends: Vec<String> = names.iter().map(|name| reversed(&cut(&reversed(&plain(name)), room, mark))).collect();

    let short = |index: usize| {
        let is_unique = |forms: &&Vec<String>| forms.iter().filter(|form| **form == forms[index]).count() == 1;
        match [&starts, &ends].into_iter().find(is_unique) {
            Some(forms) => forms[index].clone(),
            None => {
                let number = format!("#{}", index + 1);
                cut(&plain(&names[index]), room.saturating_sub(width(&number)), "") + &number
            }
        }
    };
    (0..names.len()).map(short).collect()
}

#[cfg(test)]
mod tests {
    use super::short_names;

    #[test]
    fn no_name_is_cut_to_that_of_another_node() {
        let names = ["coordinator", "replica-1", "replica-2", "zone-a-server", "zone-b-server", "c1"];
        let short = short_names(&names.map(str::to_owned), 5, "…");
        assert_eq!(short, ["coor…", "…ca-1", "…ca-2", "zon#4", "zon#5", "c1"]);
    }
}
