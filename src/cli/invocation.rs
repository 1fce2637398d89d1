//! One call of the program. Its options are kept only here, so they reach every thread, and two calls in one process share none.

use crate::arguments::{BinOption, Color};
use crate::bin::OpenBin;
use crate::error::CliError;
use crate::files::service_log::ServiceLogOptions;
use crate::files::source::InputFiles;
use crate::left_out::unless_left_out;
use crate::output::{CommandPrinter, message};
use crate::program::ProgramOption;
use crate::settings::Settings;
use pessimist_check::Property;
use pessimist_course::Sources;
use pessimist_program::with_program;
use pessimist_scenario::Registry;
use std::sync::{Arc, Once};

/// Everything that a command gets besides its own arguments.
#[derive(Clone)]
pub struct Invocation<'a> {
    /// The caller's protocols, and those of `--program` and `--bin` once they are started.
    pub registry: Registry,
    /// The sources of Pessimist, if the program carries them.
    pub sources: Option<&'a Sources>,
    #[cfg_attr(not(feature = "tui"), allow(dead_code, reason = "only the debugger asks for it"))]
    pub color: Color,
    pub program: ProgramOption,
    pub bin: Option<Arc<OpenBin>>,
    pub settings: Settings,
    pub log: ServiceLogOptions,
    pub inputs: Arc<InputFiles>,
    pub printer: CommandPrinter,
    /// Whether a single scenario may leave the user's program unused.
    pub allows_our_protocols: bool,
    /// The note on where new nodes stand.
    placement: Arc<Once>,
}

impl<'a> Invocation<'a> {
    /// Creates an invocation that has started nothing. `program` is the value of `--program`.
    pub fn new(registry: &Registry, sources: Option<&'a Sources>, color: Color, program: Option<String>) -> Self {
        Invocation {
            registry: registry.clone(),
            sources,
            color,
            program: ProgramOption::new(program.clone()),
            bin: None,
            settings: Settings::default(),
            log: ServiceLogOptions::default(),
            inputs: Arc::default(),
            printer: CommandPrinter { program, ..CommandPrinter::default() },
            allows_our_protocols: false,
            placement: Arc::new(Once::new()),
        }
    }

    /// Adds the settings that apply to each scenario of the command, and that printed commands then repeat.
    pub fn with_settings(mut self, settings: Settings) -> Self {
        self.printer.settings = settings.words();
        Invocation { settings, ..self }
    }

    /// Adds the further files of a service's log, and the promises to check on it.
    pub fn with_log(self, files: &[String], promises: &[Property]) -> Self {
        Invocation { log: ServiceLogOptions { files: files.to_vec(), promises: promises.to_vec() }, ..self }
    }

    /// Starts the user's program, if there is one, and adds its protocols.
    pub fn start_program(mut self) -> Result<Self, CliError> {
        if let Some(program) = self.program.start(&self.inputs)? {
            self.registry = with_program(self.registry, &program);
        }
        Ok(self)
    }

    /// Like [`Invocation::start_program`], for a command that also takes `--bin`.
    pub fn start(self, option: &BinOption) -> Result<Self, CliError> {
        let Some(named) = &option.bin else { return self.start_program() };
        unless_left_out!(MAELSTROM, {
            let open = OpenBin::exact(&self.inputs, named)?;
            self.with_bin(Arc::new(open)).start_program()
        })
    }

    /// Adds the protocol `Maelstrom` with this node, which printed commands then name.
    #[cfg(feature = "all-commands")]
    pub fn with_bin(mut self, open: Arc<OpenBin>) -> Self {
        self.registry = pessimist_maelstrom::with_bin(self.registry, &open.bin);
        self.printer.bin = Some(open.named.clone());
        self.bin = Some(open);
        self
    }

    /// Says once where the new nodes stand in the scenario's partitions, because the result depends on that choice.
    pub fn note_new_nodes(&self) {
        self.placement.call_once(|| {
            message!("note: new nodes join the larger side of a partition, so none reaches both sides")
        });
    }

    /// Lets scenarios run our protocols beside the user's program. A command that compares runs then checks them together.
    pub fn allowing_our_protocols(self) -> Self {
        Invocation { allows_our_protocols: true, ..self }
    }
}
