/** Options of {@link defineFaultScope}. */
export interface DefineOptions {
  /**
   * The URL of the folder written by `faultscope copy`. A relative URL is resolved against the current page.
   *
   * Defaults to the `site` folder next to this module. Bundlers do not copy that folder, so bundled code must set it.
   */
  baseUrl?: string | URL;
}

/** Defines `<fault-scope>` and starts upgrading fenced `faultscope` blocks. Does nothing outside a browser. */
export function defineFaultScope(options?: DefineOptions): Promise<void>;

/** The state of one property of the run. */
export interface Verdict {
  /** The property's id, such as `election-safety`. */
  property: string;
  /** Safety, liveness or reachability. */
  mode: 'always' | 'eventually' | 'sometimes';
  /** The verdict as in the JSON output of the command line, such as `held`. */
  verdict: string;
  violated: boolean;
  /** A description of the violation, if there is one. */
  evidence: string | null;
}

/** A position: a simulation step, a time in seconds or with a unit (`'350ms'`), or a one-based lesson step. */
export type SeekTarget = { step: number } | { time: number | string } | { lessonStep: number };

/** The `detail` of a `lessonstep` event. */
export interface LessonStepDetail {
  /** The one-based number of the step. */
  step: number;
  /** The number of steps in the lesson. */
  count: number;
  text: string;
}

/** The events that `<fault-scope>` dispatches. All except `error` bubble. */
export interface FaultScopeEventMap {
  ready: CustomEvent<null>;
  play: CustomEvent<null>;
  pause: CustomEvent<null>;
  timeupdate: CustomEvent<null>;
  lessonstep: CustomEvent<LessonStepDetail>;
  violation: CustomEvent<Verdict>;
  goal: CustomEvent<null>;
  ended: CustomEvent<null>;
  statechange: CustomEvent<null>;
  error: CustomEvent<{ message: string }>;
}

/** Event listener methods that know the events of `<fault-scope>`. */
interface FaultScopeEventTarget {
  addEventListener<Type extends keyof FaultScopeEventMap>(
    type: Type,
    listener: (this: FaultScopeElement, event: FaultScopeEventMap[Type]) => unknown,
    options?: boolean | AddEventListenerOptions,
  ): void;
  removeEventListener<Type extends keyof FaultScopeEventMap>(
    type: Type,
    listener: (this: FaultScopeElement, event: FaultScopeEventMap[Type]) => unknown,
    options?: boolean | EventListenerOptions,
  ): void;
}

/** The state and methods of `<fault-scope>`. Each method loads the embed if necessary, and rejects with an `Error`. */
export interface FaultScopePlayer {
  /** The text of a fenced block: a figure, a lesson, or a run spec followed by `ATTRIBUTE VALUE` lines. */
  source: string | null;

  /**
   * An opaque text with what the reader has done, which is empty at the first frame. Setting it shows the same in another element
   * with the same source, paused. An exercise's attempt and a practice answer are not part of it.
   */
  savedState: string;

  /** Whether the embed has loaded. */
  readonly ready: boolean;
  readonly paused: boolean;
  /** Whether the clip or lesson has reached its end. */
  readonly ended: boolean;
  /** The simulated time in seconds. */
  readonly currentTime: number;
  /** The simulation step. */
  readonly currentStep: number;
  /** The run spec, including the actions applied so far. */
  readonly currentRun: string | null;
  /** The one-based lesson step, or `null` without a lesson and in a clip. */
  readonly lessonStep: number | null;
  readonly verdicts: readonly Verdict[];
  /** CSS declarations for the name of each node, by id, in a figure or a lesson's clip. */
  readonly nodeColors: Readonly<Record<string, string>> | null;

  play(): Promise<void>;
  pause(): Promise<void>;
  seek(target: SeekTarget): Promise<void>;
  /** Applies an action, such as `crash.n2`. */
  act(action: string): Promise<void>;
  /** Outlines the node with an id such as `n2`, or none. */
  highlight(node?: string): Promise<void>;
  /** Goes to the next step. */
  next(): Promise<void>;
  /** Goes to the previous step. */
  previous(): Promise<void>;
  /** Returns to the start. */
  reset(): Promise<void>;
}

/**
 * The `<fault-scope>` element.
 *
 * It loads as it nears the viewport, or with `loading="click"` on a click. It takes the page's background, text colour and
 * font. The CSS properties `--faultscope-accent`, `-ok`, `-warn`, `-danger` and `-node-1` to `-node-8` set other colours.
 *
 * With the attribute `clip`, which is empty or names steps such as `2-4`, a lesson plays as a clip without questions or
 * exercises. The methods and events are then those of a run. Seeking, stepping or acting leaves the clip's beats, and
 * `reset` returns to the first.
 *
 * An interface cannot extend `HTMLElement` here, because that gives `error` a different event type.
 */
export type FaultScopeElement = FaultScopePlayer & FaultScopeEventTarget & HTMLElement;

declare global {
  interface HTMLElementTagNameMap {
    'fault-scope': FaultScopeElement;
  }
}
