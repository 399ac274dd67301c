// The globals of `worker.js` and `offline.js`. TypeScript's library describes only a dedicated worker.

/** The exports of the app's script. */
interface AppScript {
  default(options: { module_or_path: WebAssembly.Module }): Promise<unknown>;
  faultscope_handle_request(text: string): Promise<string>;
}

/** The app's script in the single-file build. */
declare var faultscope: AppScript | undefined;
declare var faultscopeHost: Record<
  'download' | 'loadInterpreter' | 'readBinary',
  (...values: string[]) => Promise<unknown>
>;

/** The manifest that the build prepends to the service worker. */
declare const site: { version: string } & Record<'files' | 'optional', [url: string, digest: string][]>;

declare const registration: ServiceWorkerRegistration;
declare const clients: Clients;
declare function skipWaiting(): Promise<void>;
declare function addEventListener<Type extends keyof ServiceWorkerGlobalScopeEventMap>(
  type: Type,
  listener: (event: ServiceWorkerGlobalScopeEventMap[Type]) => void,
): void;
