//! The functions of WASI preview 1, and how the host treats each.

/// The module from which a program imports the functions.
pub(crate) const WASI_MODULE: &str = "wasi_snapshot_preview1";

macro_rules! calls {
    ($($(#[$doc:meta])* $variant:ident = [$($name:ident $signature:literal),*],)*) => {
        /// An operation of the host.
        #[derive(Clone, Copy, PartialEq)]
        pub(crate) enum Call {
            $($(#[$doc])* $variant),*
        }

        /// Every [`Call`], indexed by its discriminant.
        pub(super) const CALLS: &[Call] = &[$(Call::$variant),*];

        const IMPORTS: &[(&str, &str, Call)] = &[$($((stringify!($name), $signature, Call::$variant),)*)*];
    };
}

calls! {
    Arguments = [args_get "ii:i"],
    ArgumentSizes = [args_sizes_get "ii:i"],
    ClockResolution = [clock_res_get "ii:i"],
    ClockTime = [clock_time_get "iIi:i"],
    DescriptorStatus = [fd_fdstat_get "ii:i"],
    Environment = [environ_get "ii:i"],
    EnvironmentSizes = [environ_sizes_get "ii:i"],
    Exit = [proc_exit "i:"],
    FileStatus = [fd_filestat_get "ii:i"],
    /// The `memory.grow` instruction.
    Grow = [],
    Poll = [poll_oneoff "iiii:i"],
    Random = [random_get "ii:i"],
    Read = [fd_read "iiii:i"],
    SetFlags = [fd_fdstat_set_flags "ii:i"],
    Write = [fd_write "iiii:i"],
    Yield = [sched_yield ":i"],
    /// An operation that has no effect on a standard stream.
    Ignored = [fd_close "i:i", fd_datasync "i:i", fd_sync "i:i"],
    /// An operation on a directory or socket, of which there are none.
    NoDescriptor = [
        fd_prestat_dir_name "iii:i", fd_prestat_get "ii:i", fd_readdir "iiiIi:i", path_create_directory "iii:i",
        path_filestat_get "iiiii:i", path_filestat_set_times "iiiiIIi:i", path_link "iiiiiii:i",
        path_open "iiiiiIIii:i", path_readlink "iiiiii:i", path_remove_directory "iii:i", path_rename "iiiiii:i",
        path_symlink "iiiii:i", path_unlink_file "iii:i", sock_accept "iii:i", sock_recv "iiiiii:i",
        sock_send "iiiii:i", sock_shutdown "ii:i"
    ],
    Unsupported = [
        fd_advise "iIIi:i", fd_allocate "iII:i", fd_fdstat_set_rights "iII:i", fd_filestat_set_size "iI:i",
        fd_filestat_set_times "iIIi:i", fd_pread "iiiIi:i", fd_pwrite "iiiIi:i", fd_renumber "ii:i",
        fd_seek "iIii:i", fd_tell "ii:i", proc_raise "i:i"
    ],
}

impl Call {
    /// Looks up an import by its name and its type, in which `i` is `i32` and `I` is `i64`.
    pub(crate) fn of_import(name: &str, signature: &str) -> Option<Self> {
        IMPORTS.iter().find(|import| (import.0, import.1) == (name, signature)).map(|import| import.2)
    }
}
