//! The code that only one challenge needs. On the web, each challenge has it in a chunk of its own, so that a link
//! to one downloads nothing for the others.
//!
//! A function stays out of the lab's chunk only if nothing but a [`ChallengeCode`] refers to it. Select such functions
//! with a `const fn` of the challenge, because a `match` at run time refers to all its arms.

use faultscope_lab::coding_task::CodingTask;
use faultscope_lab::model::CodeLoader;

use crate::properties::Monitors;

/// The task, the monitors and the diagram of a challenge. The view defines `D`, the type of the function that draws.
pub(crate) struct ChallengeCode<D> {
    pub(crate) task: CodingTask,
    pub(crate) monitors: Monitors,
    /// The properties that replace some of those under Maelstrom's conventions.
    pub(crate) maelstrom_monitors: Monitors,
    pub(crate) draw: D,
}

/// Returns a challenge's code, or the function that downloads it.
pub(crate) type CodeSource<D> = fn() -> Result<&'static ChallengeCode<D>, CodeLoader>;

/// Returns the [`CodeSource`] of a static of the type `Code`. The chunk must be named `playground_ID`, with `_` for each
/// `-` in the challenge's id.
macro_rules! code_source {
    ($code:ident, $chunk:ident) => {{
        #[cfg(target_family = "wasm")]
        let source: code::CodeSource<_> = {
            static LOADED: std::sync::OnceLock<&Code> = std::sync::OnceLock::new();

            #[wasm_split_helpers::wasm_split($chunk, fallible)]
            fn $chunk() -> Result<&'static Code, wasm_split_helpers::SplitLoaderError> {
                Ok(&$code)
            }

            const LOAD: faultscope_lab::model::CodeLoader =
                || Box::pin(async { $chunk().await.map(|code| LOADED.get_or_init(|| code)).is_ok() });
            || LOADED.get().copied().ok_or(LOAD)
        };
        #[cfg(not(target_family = "wasm"))]
        let source: code::CodeSource<_> = || Ok(&$code);
        source
    }};
}
pub(crate) use code_source;
