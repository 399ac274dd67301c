//! Loads a program as Node.js does, and drives the event loop in `nodejs/event-loop.js`.

use super::{
    Abort, EVAL_MODULE, EVAL_SCRIPT, Handle, RuntimeApi, call, call_for_text, eval, property, run_jobs,
};
use crate::instance::{Export, Instance};

/// The program's file. It is in a folder, so that no relative import resolves to the name of a built-in module.
const PATH: &str = "/srv/app/node.js";

/// The functions that only the runtime for Node.js has.
#[derive(Clone, Copy)]
pub(super) struct NodeJsApi {
    add_rejection: Handle,
    run_task: Handle,
    run_ticks: Handle,
    set_script_error: Handle,
}

impl NodeJsApi {
    /// Evaluates the built-in ES modules. QuickJS resolves an import by the names of the modules that it has.
    pub(super) fn new(instance: &mut Instance, api: &RuntimeApi, exports: Handle) -> Result<Self, Abort> {
        let sources = property(instance, exports, "moduleSources")?;
        for line in call_for_text(instance, api, sources, sources)?.lines() {
            let (name, source) = line.split_once(' ').ok_or(Abort::Trap)?;
            eval(instance, source, name, EVAL_MODULE)?;
        }
        run_jobs(instance)?;
        Ok(Self {
            add_rejection: property(instance, exports, "addRejection")?,
            run_task: property(instance, exports, "runTask")?,
            run_ticks: property(instance, exports, "runTicks")?,
            set_script_error: property(instance, exports, "setScriptError")?,
        })
    }

    /// Starts the program as CommonJS or, if it does not parse as that, as an ES module. Its lines keep their numbers.
    pub(super) fn start(self, instance: &mut Instance, api: &RuntimeApi, source: &str) -> Result<(), Abort> {
        let comment = if source.starts_with("#!") { "//" } else { "" };
        let script =
            format!("(function (exports, require, module, __filename, __dirname) {{{comment}{source}\n}})");
        let program = match eval(instance, &script, PATH, EVAL_SCRIPT) {
            Err(Abort::Exception(error)) => {
                call(instance, api, self.set_script_error, error)?;
                let meta = format!(
                    "import.meta.url = 'file://' + (import.meta.filename = '{PATH}'); import.meta.main = true;"
                );
                eval(instance, &format!("{meta}{comment}{source}"), PATH, EVAL_MODULE)
            }
            function => function,
        }?;
        call(instance, api, api.start, program).map(drop)
    }

    /// Runs callbacks until the program waits. A rejection is unhandled once no job or tick is left.
    pub(super) fn run_event_loop(self, instance: &mut Instance, api: &RuntimeApi) -> Result<(), Abort> {
        loop {
            run_jobs(instance)?;
            if !call_for_text(instance, api, self.run_ticks, self.run_ticks)?.is_empty() {
                continue;
            }
            while let reason @ 1.. = instance.call(Export::GetRejection, &[])? {
                let result = call(instance, api, self.add_rejection, reason)?;
                instance.call(Export::FreeValue, &[result])?;
                instance.call(Export::DropRejection, &[])?;
            }
            if call_for_text(instance, api, self.run_task, self.run_task)?.is_empty() {
                return Ok(());
            }
        }
    }
}
