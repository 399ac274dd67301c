//! Loads a program as Node.js does, and drives the event loop in `nodejs/event-loop.js`.

use super::{
    Abort, EVAL_MODULE, EVAL_SCRIPT, Handle, RuntimeApi, allocate, call, call_for_text, check, eval,
    into_text, property, run_jobs,
};
use crate::instance::{Export, Instance, Trap};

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
        let set_suspend = property(instance, exports, "setSuspend")?;
        let suspend = instance.call(Export::NewSuspendFunction, &[])?;
        call(instance, api, set_suspend, suspend)?;
        Ok(Self {
            add_rejection: property(instance, exports, "addRejection")?,
            run_task: property(instance, exports, "runTask")?,
            run_ticks: property(instance, exports, "runTicks")?,
            set_script_error: property(instance, exports, "setScriptError")?,
        })
    }
}

/// A call that runs the program's code, and may therefore block in `fs.readSync` or `Atomics.wait`.
#[derive(Clone, Copy)]
enum Phase {
    /// Evaluates an ES module, given the addresses of its source and path.
    Module {
        source: i32,
        len: i32,
        path: i32,
    },
    /// Passes the program to `start`.
    Start(Handle),
    Job,
    Ticks,
    Task,
}

/// The state of one program's event loop.
pub(super) struct EventLoop {
    api: RuntimeApi,
    nodejs: NodeJsApi,
    /// Whether to use the interpreter's suspendable functions, which are slower.
    may_block: bool,
    /// The call to make next. Repeating one that has blocked resumes it.
    phase: Phase,
}

impl EventLoop {
    pub(super) fn new(api: RuntimeApi, nodejs: NodeJsApi, source: &str) -> Self {
        Self {
            api,
            nodejs,
            may_block: source.contains("readSync") || source.contains("Atomics"),
            phase: Phase::Task,
        }
    }

    /// Loads the program as CommonJS or, if it does not parse as that, as an ES module. Its lines keep their numbers.
    pub(super) fn load(&mut self, instance: &mut Instance, source: &str) -> Result<(), Abort> {
        let comment = if source.starts_with("#!") { "//" } else { "" };
        let script =
            format!("(function (exports, require, module, __filename, __dirname) {{{comment}{source}\n}})");
        self.phase = match eval(instance, &script, PATH, EVAL_SCRIPT) {
            Err(Abort::Exception(error)) => {
                call(instance, &self.api, self.nodejs.set_script_error, error)?;
                let meta = format!(
                    "import.meta.url = 'file://' + (import.meta.filename = '{PATH}'); import.meta.main = true;"
                );
                let module = format!("{meta}{comment}{source}");
                let (source, path) = (allocate(instance, &module)?, allocate(instance, PATH)?);
                Phase::Module { source, len: module.len() as i32, path }
            }
            function => Phase::Start(function?),
        };
        Ok(())
    }

    /// Runs callbacks until the program waits. A rejection is unhandled once no job or tick is left.
    pub(super) fn run(&mut self, instance: &mut Instance) -> Result<(), Abort> {
        loop {
            let result = self.enter(instance)?;
            if self.may_block && instance.call(Export::IsSuspended, &[])? != 0 {
                return Ok(());
            }
            self.phase = match self.phase {
                Phase::Module { source, .. } => {
                    instance.call(Export::Free, &[source])?;
                    Phase::Start(check(instance, result)?)
                }
                Phase::Start(_) => check(instance, result).map(|_| Phase::Job)?,
                Phase::Job => match result {
                    ..0 => return Err(Abort::Exception(instance.call(Export::TakeException, &[])?)),
                    0 => Phase::Ticks,
                    1.. => Phase::Job,
                },
                Phase::Ticks | Phase::Task if has_run(instance, result)? => Phase::Job,
                Phase::Ticks => {
                    self.report_rejections(instance)?;
                    Phase::Task
                }
                Phase::Task => return Ok(()),
            };
        }
    }

    /// Makes or resumes the call of the current phase.
    fn enter(&self, instance: &mut Instance) -> Result<i32, Trap> {
        let [eval, run_job, call] = match self.may_block {
            true => [Export::EvalSuspendable, Export::RunJobSuspendable, Export::CallSuspendable],
            false => [Export::Eval, Export::RunJob, Export::Call],
        };
        let NodeJsApi { run_ticks, run_task, .. } = self.nodejs;
        match self.phase {
            Phase::Module { source, len, path } => instance.call(eval, &[source, len, path, EVAL_MODULE]),
            Phase::Start(program) => {
                instance.write(self.api.arguments as u32, &program.to_le_bytes())?;
                instance.call(call, &[self.api.start, self.api.start, 1, self.api.arguments])
            }
            Phase::Job => instance.call(run_job, &[]),
            Phase::Ticks => instance.call(call, &[run_ticks, run_ticks, 0, 0]),
            Phase::Task => instance.call(call, &[run_task, run_task, 0, 0]),
        }
    }

    fn report_rejections(&self, instance: &mut Instance) -> Result<(), Abort> {
        while let reason @ 1.. = instance.call(Export::GetRejection, &[])? {
            let result = call(instance, &self.api, self.nodejs.add_rejection, reason)?;
            instance.call(Export::FreeValue, &[result])?;
            instance.call(Export::DropRejection, &[])?;
        }
        Ok(())
    }
}

/// Reads the result of `runTicks` or `runTask`.
fn has_run(instance: &mut Instance, result: Handle) -> Result<bool, Abort> {
    check(instance, result)?;
    Ok(!into_text(instance, result)?.is_empty())
}
