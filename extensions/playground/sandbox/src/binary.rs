//! Binaries: compiled WASI programs that speak Maelstrom's protocol on their standard streams.
//!
//! A run names its binary by digest, and finds it in a registry that all threads share. The registry holds trait
//! objects, so the WASI host is reachable only from [`load`], and the page downloads it only then.

mod diagnosis;
mod node;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, PoisonError};

use faultscope_wasi::Module;
pub use faultscope_wasi::{MAX_MEMORY_BYTES, MAX_MODULE_BYTES, ModuleError};
use sha2::{Digest, Sha256};

use crate::entry::LiveNode;
use crate::limits::SERVICE_IDS;
use crate::program::Program;
pub use crate::stop::Stop;

/// The total size of the files that stay loaded, which is about eight Go programs.
const MAX_LOADED_BYTES: usize = 32 << 20;
/// The number of binaries that stay loaded whatever their size: those of a comparison, and a new one.
const MIN_LOADED: usize = 3;

type Factory = Arc<dyn Fn() -> Option<Box<dyn LiveNode>> + Send + Sync>;

struct Loaded {
    digest: String,
    file_bytes: usize,
    /// The services whose names the file contains.
    services: Vec<&'static str>,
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

impl Program {
    /// Returns whether the program contains the name of one of the [`SERVICE_IDS`]: one with handlers as a string
    /// literal, and any other anywhere. A binary must be loaded.
    pub fn names_service(&self, name: &str) -> bool {
        if !self.uses_stdio() {
            return ['\'', '"'].iter().any(|quote| self.text.contains(&format!("{quote}{name}{quote}")));
        }
        if !self.is_binary() {
            return self.text.contains(name);
        }
        let registry = REGISTRY.lock().unwrap_or_else(PoisonError::into_inner);
        registry.0.iter().any(|loaded| loaded.digest == *self.text && loaded.services.contains(&name))
    }
}

/// Returns the services whose names a file contains. Every name ends with `v`.
fn named_services(bytes: &[u8]) -> Vec<&'static str> {
    let pieces = bytes.split_inclusive(|&byte| byte == b'v');
    let names = pieces.filter_map(|piece| SERVICE_IDS.into_iter().find(|id| piece.ends_with(id.as_bytes())));
    let found: Vec<_> = names.collect();
    SERVICE_IDS.into_iter().filter(|id| found.contains(id)).collect()
}

pub(crate) fn instantiate(digest: &str) -> Option<Box<dyn LiveNode>> {
    factory(digest)?()
}

/// Returns the SHA-256 digest of a file, in lower-case hexadecimal.
pub fn digest(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Compiles a file for [`Program::binary`], and returns its digest. Natively, the future is
/// ready at once.
///
/// # Errors
/// Returns [`ModuleError`] if the file is not a program that the host can run.
pub async fn load(bytes: &[u8]) -> Result<String, ModuleError> {
    let digest = digest(bytes);
    if !is_loaded(&digest) {
        let module = Module::load(bytes).await?;
        let factory = Arc::new(move || node::instantiate(&module));
        let loaded = Loaded {
            digest: digest.clone(),
            file_bytes: bytes.len(),
            services: named_services(bytes),
            factory,
        };
        REGISTRY.lock().unwrap_or_else(PoisonError::into_inner).insert(loaded);
    }
    Ok(digest)
}
