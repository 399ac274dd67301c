//! Native programs that their authors publish as one npm package per platform.

use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::path::PathBuf;

use anyhow::Result;

use crate::Package;

/// The esbuild minifier.
pub(crate) const ESBUILD: Program = Program {
    name: "esbuild",
    version: "0.28.2",
    files: if cfg!(windows) { &[("esbuild.exe", "esbuild.exe")] } else { &[("bin/esbuild", "esbuild")] },
    builds: [
        (
            "@esbuild/darwin-arm64",
            "sha512-n4KqkOQrraxHJcgjM1RvwbigfQKIKJVpM7xp+KsxiyUSrRdIXnt73VhrPAx0fV44hgfmIVKjxMN9J1t5jySVkw==",
        ),
        (
            "@esbuild/darwin-x64",
            "sha512-uq6suIWYP37qzGddBKPw5QEQPi6HiLGsO7UmkpfyaYNQ3D+rN6w6WfwH+nuqcGXWvawGwxOEroO4YGnFh95azw==",
        ),
        (
            "@esbuild/linux-arm64",
            "sha512-pW4AC0P3it8c7do9MVM4p51FzHzdM/TZrerurgRcHJ2WTa1VQ1CIq18xncfpBJw4ojkiZZrKW2yIBWBP92j6Ug==",
        ),
        (
            "@esbuild/linux-x64",
            "sha512-4xTZr1FUmSoQW4XIWmit3tzQrUTZM+N3P0XV8xROKYF50XfI7xeO90+1bZvNwxIufQ9hDQVRJH5YhgPVF8A/HQ==",
        ),
        (
            "@esbuild/win32-arm64",
            "sha512-PIhhEkE9uPBleRBrQEJpUn7MBnibZzbGzYWPmY3x+YoVg/95zbjB4CxPPOQ8l5tYYM4mMaCthF8/1DIfBQQyWQ==",
        ),
        (
            "@esbuild/win32-x64",
            "sha512-5ebpxr3nWMzrL/rnUI755Jkuee0bHL/Gq0WTF9lvcpv73wAp5eu8MfBUgWK9bhWvZjj7yX8etf/8tI8Ney695g==",
        ),
    ],
};

/// The TypeScript compiler, and the declarations of the standard libraries that it reads from its own folder.
pub const TYPESCRIPT: Program = Program {
    name: "tsc",
    version: "7.1.2",
    files: &[("lib/", "./"), if cfg!(windows) { ("lib/tsc.exe", "tsc.exe") } else { ("lib/tsc", "tsc") }],
    builds: [
        (
            "@typescript/typescript-darwin-arm64",
            "sha512-ROVgh8dtipoZEPF/9iT0KXjmSYYqEvJkE0lZ04hCOXuJM7aaZk/cqorkjTTxTg5flNNmgTkinIMKLso7xsqQAA==",
        ),
        (
            "@typescript/typescript-darwin-x64",
            "sha512-M6lYqP/RRk/R7qhC1/1w529Ta9j+xPmPC07VVqJffPRDcSeV6gapFu3z6kpjv8pt5D3ukjjonG7OZ+6laa4A9Q==",
        ),
        (
            "@typescript/typescript-linux-arm64",
            "sha512-zq0kYEeJC23DfgGqh8muxOJEAhNxbWpsHpjz1iSex7sO7mX5tGZsLPmIGQO7IkJPQYNLxSQRX4FHpvH094uT1w==",
        ),
        (
            "@typescript/typescript-linux-x64",
            "sha512-LSv/JtN5OWFCbptROBUlqgGaYF1f7oF8jDCvrZiGIUQJZZEfCWI6QPVzV3L/o8at0PavPSzrjVhfUPdpJvg0cg==",
        ),
        (
            "@typescript/typescript-win32-arm64",
            "sha512-rX04yghyJ/j+MHeTZ4tF+UEGxJd5ou3vN8/MhEP1HyiGwxDx+di6AWv7jfQppBW5L31d9eIraIgkI64SDwYiFA==",
        ),
        (
            "@typescript/typescript-win32-x64",
            "sha512-SNVdGaIOq1Ju3DwgbFp6ZgO3mLjR2Glav8VZkTVcfl3yrVVnU5XXKHLHzSNuuQzh/eB72A/+ekqeJ3vr8ofvgQ==",
        ),
    ],
};

/// The Biome linter. Its statically linked builds run on every Linux.
pub const BIOME: Program = Program {
    name: "biome",
    version: "2.6.13",
    files: if cfg!(windows) { &[("biome.exe", "biome.exe")] } else { &[("biome", "biome")] },
    builds: [
        (
            "@biomejs/cli-darwin-arm64",
            "sha512-tqNG/eWVZuAA5bLW9t6YdGXUoh5A7+VFwJQwJwwd1gLLK+xgVsFcuPS0GpCx7KktbvNjrpUg/Jy33Fm7VjwrYw==",
        ),
        (
            "@biomejs/cli-darwin-x64",
            "sha512-Q4/xtXQgGzXSL+MXHvTUz12O6KGU09zwy/9Yu7/nYBHDlM/nnWZ7zLbffEojy25OHIaQci4nGNDCCJYEktkQ5g==",
        ),
        (
            "@biomejs/cli-linux-arm64-musl",
            "sha512-AiX+c77Y2bZHHE4my6AgP+sRjJkD5ZBrCI4j0oDXE/fPnjvQQYXLi0wnu9Pq332ZnL3h99SRKd4cQHGl8DsxdA==",
        ),
        (
            "@biomejs/cli-linux-x64-musl",
            "sha512-/iSp3P6XSO53s/41dqE89b5GB7c9ORX5WtlWniyzfk6Vsa+Lj8JzbHyMhzC7V1Q1LCWaLkWAbnCH1MEjC2r4aw==",
        ),
        (
            "@biomejs/cli-win32-arm64",
            "sha512-4rgnhfmcia6iq2pZpHA8jnSXTZeqJqJSmzjUxCQ/r2b9SzDD3JOk9zCNH8Zan+s8rMXzfmi073EdiMLAm4/qhg==",
        ),
        (
            "@biomejs/cli-win32-x64",
            "sha512-V38mVyJ3WBZMCCKF58hHc1/upQnB2QvNNpCs9fPLY7mfp29M6H7ew2ZXn70HA6XrzoS+vfsPJDnm6OQAA4LsEA==",
        ),
    ],
};

/// A pinned program that runs without Node.js.
pub struct Program {
    /// The name of the executable.
    name: &'static str,
    /// The exact version.
    version: &'static str,
    /// Pairs of a path in this platform's package and a destination.
    files: &'static [(&'static str, &'static str)],
    /// The name and hash of the packages for macOS, Linux and Windows, each on ARM64 and x86-64.
    builds: [(&'static str, &'static str); 6],
}

impl Program {
    /// Returns the path of the executable, downloading it if it is missing. On a platform without a pinned build,
    /// returns only its name, so that it is looked up in `PATH`.
    ///
    /// # Errors
    /// Fails if the download fails, or the archive has another hash or lacks a file.
    pub fn ensure_installed(&self) -> Result<PathBuf> {
        let executable = format!("{}{EXE_SUFFIX}", self.name);
        match self.package(OS, ARCH) {
            Some(package) => Ok(package.ensure_installed()?.join(executable)),
            None => Ok(executable.into()),
        }
    }

    /// Returns the package for an operating system and an architecture, as Rust names them.
    fn package(&self, os: &str, arch: &str) -> Option<Package> {
        let os = match os {
            "macos" => "darwin",
            "windows" => "win32",
            other => other,
        };
        let arch = match arch {
            "aarch64" => "arm64",
            "x86_64" => "x64",
            _ => return None,
        };
        let platform = format!("{os}-{arch}");
        let (name, integrity) = self.builds.into_iter().find(|(name, _)| name.contains(&platform))?;
        Some(Package { name, version: self.version, integrity, files: self.files, index_html: None })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selects_the_package_of_a_platform() {
        let url = |os, arch| ESBUILD.package(os, arch).map(|package| package.tarball_url(""));
        assert_eq!(url("macos", "aarch64").unwrap(), "/@esbuild/darwin-arm64/-/darwin-arm64-0.28.2.tgz");
        assert_eq!(url("windows", "x86_64").unwrap(), "/@esbuild/win32-x64/-/win32-x64-0.28.2.tgz");
        assert_eq!((url("linux", "arm"), url("freebsd", "x86_64")), (None, None));
    }
}
