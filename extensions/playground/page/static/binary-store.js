// Keeps the user's compiled programs by digest, for `../binary_store.rs` and for workers. The most recently
// used ones are also stored in IndexedDB, except by an embed, which stores nothing. Without storage, they last until the
// page is closed. The build appends this to the editor's script.

{
  const MAX_STORED_FILES = 16;
  const MAX_STORED_BYTES = 128 * 2 ** 20;
  const STORE = 'binaries';
  /** @type {Map<string, File>} */
  const files = new Map();

  /** @type {<T>(request: IDBRequest<T>) => Promise<T>} */
  const resultOf = (request) =>
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });

  // Calls `use` with the object store, and returns its result once committed, or `undefined` if storage fails.
  /** @type {<T>(mode: IDBTransactionMode, use: (store: IDBObjectStore) => Promise<T>) => Promise<T | undefined>} */
  const transact = async (mode, use) => {
    let database;
    try {
      const request = indexedDB.open('faultscope');
      request.onupgradeneeded = () => request.result.createObjectStore(STORE, { keyPath: 'digest' });
      database = await resultOf(request);
      const transaction = database.transaction(STORE, mode);
      const committed = new Promise((oncomplete, onabort) =>
        Object.assign(transaction, { oncomplete, onabort }),
      );
      return (await Promise.all([use(transaction.objectStore(STORE)), committed]))[0];
    } catch (reason) {
      console.debug('failed to access the stored programs:', reason);
      return undefined;
    } finally {
      database?.close();
    }
  };

  /** @param {string} digest @param {File} file */
  const persist = (digest, file) =>
    transact('readwrite', async (store) => {
      const others = (await resultOf(store.getAll())).filter((other) => other.digest !== digest);
      others.sort((a, b) => b.lastUse - a.lastUse);
      let totalBytes = file.size;
      others.forEach((other, index) => {
        totalBytes += other.file.size;
        if (index + 1 >= MAX_STORED_FILES || totalBytes > MAX_STORED_BYTES) store.delete(other.digest);
      });
      store.put({ digest, file, lastUse: (others[0]?.lastUse ?? 0) + 1 });
    });

  /** @type {Partial<FaultscopeHost>} */
  const services = {
    // Takes the bytes, because the user's `File` becomes unreadable when the program is rebuilt.
    async keepBinary(digest, name, buffer) {
      files.set(digest, new File([buffer], name));
      if (document.documentElement.dataset.embed === undefined) await persist(digest, files.get(digest));
    },
    keptBinary: (digest) => files.get(digest),
    async findBinary(digest) {
      return files.get(digest) ?? (await transact('readonly', (store) => resultOf(store.get(digest))))?.file;
    },
    readBinary: async (digest) => files.get(digest)?.arrayBuffer(),
  };
  Object.assign(faultscopeHost, services);
}
