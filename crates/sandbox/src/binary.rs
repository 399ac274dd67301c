//! Binaries: compiled WASI programs that speak Maelstrom's protocol on their standard streams.
//!
//! A run names its binary by digest, and finds it in a registry that all threads share. The registry holds trait
//! objects, so the WASI host is reachable only from [`load`], and the page downloads it only then.

mod diagnosis;
mod node;
mod streams;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, PoisonError};

use faultscope_wasi::Module;
pub use faultscope_wasi::{MAX_MEMORY_BYTES, MAX_MODULE_BYTES, ModuleError};
use sha2::{Digest, Sha256};

use crate::entry::LiveNode;
pub use crate::stop::Stop;

/// The name of a binary's only timer, which expires at the earliest deadline of its runtime.
pub const WAKE_TIMER: &str = "\"wake\"";

/// The total size of the files that stay loaded, which is about eight Go programs.
const MAX_LOADED_BYTES: usize = 32 << 20;
/// The number of binaries that stay loaded whatever their size: those of a comparison, and a new one.
const MIN_LOADED: usize = 3;

type Factory = Arc<dyn Fn() -> Option<Box<dyn LiveNode>> + Send + Sync>;

struct Loaded {
    digest: String,
    file_bytes: usize,
    factory: Factory,
}

/// The loaded binaries, least recently used first.
struct Registry(Vec<Loaded>);

impl Registry {
    /// Looks up a binary and marks it as used.
    fn get(&mut self, digest: &str) -> Option<Factory> {
        let loaded = self.0.remove(self.0.iter().position(|loaded| loaded.digest == digest)?);
        let factory = loaded.factory.clone();
        self.0.push(loaded);
        Some(factory)
    }

    fn insert(&mut self, loaded: Loaded) {
        self.0.retain(|other| other.digest != loaded.digest);
        self.0.push(loaded);
        while self.0.len() > MIN_LOADED
            && self.0.iter().map(|it| it.file_bytes).sum::<usize>() > MAX_LOADED_BYTES
        {
            self.0.remove(0);
        }
    }
}

static REGISTRY: Mutex<Registry> = Mutex::new(Registry(Vec::new()));

fn factory(digest: &str) -> Option<Factory> {
    REGISTRY.lock().unwrap_or_else(PoisonError::into_inner).get(digest)
}

/// Returns whether [`load`] has been given the file with this digest, and later files have not displaced it.
pub fn is_loaded(digest: &str) -> bool {
    factory(digest).is_some()
}

pub(crate) fn instantiate(digest: &str) -> Option<Box<dyn LiveNode>> {
    factory(digest)?()
}

/// Returns the SHA-256 digest of a file, in lower-case hexadecimal.
pub fn digest(bytes: &[u8]) -> String {
    format!("{:x}", Sha256::digest(bytes))
}

/// Compiles a file for [`Program::binary`](crate::Program::binary), and returns its digest. Natively, the future is
/// ready at once.
///
/// # Errors
/// Returns [`ModuleError`] if the file is not a program that the host can run.
pub async fn load(bytes: &[u8]) -> Result<String, ModuleError> {
    let digest = digest(bytes);
    if !is_loaded(&digest) {
        let module = Module::load(bytes).await?;
        let factory = Arc::new(move || node::instantiate(&module));
        let loaded = Loaded { digest: digest.clone(), file_bytes: bytes.len(), factory };
        REGISTRY.lock().unwrap_or_else(PoisonError::into_inner).insert(loaded);
    }
    Ok(digest)
}
