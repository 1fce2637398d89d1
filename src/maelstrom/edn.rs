//! Writes maps in EDN with Maelstrom's line breaks, because people's scripts read `results.edn` line by line.
//!
//! Sources: `write-results!` in `jepsen/store.clj` (<https://github.com/jepsen-io/jepsen>) calls the printer of
//! <https://github.com/brandonbloom/fipp> with its defaults. A map stays on one line if its closing brace fits. Otherwise each
//! entry gets a line, and begins in the column of the first one.

/// The number of columns that a map may fill: the default in `fipp/engine.cljc`.
const WIDTH: usize = 70;

pub(crate) enum Edn {
    /// A number or a boolean.
    Atom(String),
    /// The keys as they are written, each with its value.
    Map(Vec<(String, Edn)>),
}

impl Edn {
    pub fn atom(value: impl ToString) -> Edn {
        Edn::Atom(value.to_string())
    }

    /// Returns a quotient as Maelstrom writes it: in single precision, and with a fraction even if that is 0.
    pub fn ratio(value: f64) -> Edn {
        Edn::Atom(format!("{:?}", value as f32))
    }

    /// Returns a map whose keys are the keywords with these names.
    pub fn map<'a>(entries: impl IntoIterator<Item = (&'a str, Edn)>) -> Edn {
        Edn::Map(entries.into_iter().map(|(name, value)| (format!(":{name}"), value)).collect())
    }

    /// Returns the text of a value that has `column` characters before it in its line.
    pub fn text(&self, column: usize) -> String {
        let line = self.one_line();
        let Edn::Map(entries) = self else { return line };
        if column + line.len() <= WIDTH {
            return line;
        }

        let indent = column + 1;
        let entry = |(key, value): &(String, Edn)| format!("{key} {}", value.text(indent + key.len() + 1));
        let entries: Vec<String> = entries.iter().map(entry).collect();
        let separator = format!(",\n{}", " ".repeat(indent));
        format!("{{{}}}", entries.join(&separator))
    }

    fn one_line(&self) -> String {
        match self {
            Edn::Atom(text) => text.clone(),
            Edn::Map(entries) => {
                let entries: Vec<String> =
                    entries.iter().map(|(key, value)| format!("{key} {}", value.one_line())).collect();
                format!("{{{}}}", entries.join(", "))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn latencies(values: [u32; 5]) -> String {
        let quantiles = ["0", "0.5", "0.95", "0.99", "1"].map(str::to_owned).into_iter().zip(values.map(Edn::atom));
        let workload = Edn::map([("stable-latencies", Edn::Map(quantiles.collect())), ("lost-count", Edn::atom(0))]);
        Edn::map([("workload", workload), ("valid?", Edn::atom(true))]).text(0)
    }

    /// Maelstrom's `doc/03-broadcast/02-performance.md` shows both maps. On one line, they end in the columns 70 and 71.
    #[test]
    fn a_map_is_broken_if_its_brace_does_not_fit() {
        let broken = [
            "{:workload {:stable-latencies {0 0,",
            "                               0.5 452,",
            "                               0.95 656,",
            "                               0.99 748,",
            "                               1 791},",
            "            :lost-count 0},",
            " :valid? true}",
        ];
        assert!(latencies([0, 86, 170, 193, 224]).contains(" {0 0, 0.5 86, 0.95 170, 0.99 193, 1 224},\n"));
        assert_eq!(latencies([0, 452, 656, 748, 791]), broken.join("\n"));
    }

    #[test]
    fn ratios_have_the_digits_of_single_precision() {
        let texts = [1.0, 0.0, 92.0 / 45.0].map(|value| Edn::ratio(value).text(0));
        assert_eq!(texts, ["1.0", "0.0", "2.0444446"]);
    }
}
