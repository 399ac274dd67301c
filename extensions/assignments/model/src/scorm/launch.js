// The launch page of a SCORM 1.2 package. It holds the session with the platform, and shows the app in a frame. The app
// calls `faultscopeScorm` with the JSON forms of `Launch` and `Report` in `scorm.rs`.

{
  const { app, link, texts } = document.body.dataset;
  const [frame, bar, status] = [
    document.querySelector('iframe'),
    document.querySelector('header'),
    document.querySelector('p'),
  ];
  /** @type {HTMLButtonElement[]} */
  const [retry, back, exit] = ['#retry', '#back', '#exit'].map((selector) =>
    document.querySelector(selector),
  );

  // Searches a window's ancestors, and then those of the window that opened them (Run-Time Environment, section 3.3.6).
  /** @type {(view: Window | null, visited?: Window[]) => Window['API']} */
  const findApi = (view, visited = []) => {
    if (!view || visited.includes(view)) return undefined;
    try {
      if (view.API?.LMSInitialize) return view.API;
    } catch {
      // This window has another origin, but one beyond it may not.
    }
    return findApi(view.parent === view ? view.opener : view.parent, [...visited, view]);
  };
  const api = findApi(window);

  const errorCode = () => Number(api.LMSGetLastError()) || 0;
  // The error code of the last call that was allowed to fail. Some platforms do not reset it.
  let ignoredCode = 0;
  /** @param {string} method @param {...string} values */
  const call = (method, ...values) => {
    const [result, code] = [String(api[method](...values)), errorCode()];
    if (result === 'true' && [0, ignoredCode].includes(code)) return;
    throw new Error(`${code} ${api.LMSGetErrorString(String(code))}`);
  };
  /** @param {string} method @param {...string} values */
  const callOptional = (method, ...values) => {
    const result = api[method](...values);
    ignoredCode = errorCode();
    return String(result ?? '');
  };
  // A platform may queue writes, or return nothing at all. An old or empty value therefore proves nothing.
  /** @param {string} key */
  const get = (key) => callOptional('LMSGetValue', `cmi.${key}`);

  // Moodle sends only the values that have changed since the last commit, even if that commit failed (`CollectData` in its
  // `scorm_12.js`). To have a value sent again, this page first commits a stand-in for it. Each stand-in does no harm if the
  // real value never follows: a new score is at least 1 above the stored one, and `connect` undoes the fraction and the spaces.
  /** @type {Record<string, (value: string) => string>} */
  const STAND_INS = {
    suspend_data: (work) => `${work} `,
    'core.lesson_location': (copy) => `${copy} `,
    'core.lesson_status': (progress) => (progress === 'completed' ? 'incomplete' : 'browsed'),
    'core.score.raw': (percent) => (percent === '0' ? '0.01' : String(Number(percent) - 1)),
    'core.score.min': () => '0.01',
    'core.score.max': () => '99',
    'core.exit': () => '',
  };
  // The values that the server has, and those that have been set since, by the keys of `STAND_INS`.
  /** @type {Map<string, string>[]} */
  const [committed, uncommitted] = [new Map(), new Map()];
  // Whether a commit of the uncommitted values has failed.
  let hasCommitFailed = false;
  // Whether a call of `LMSFinish` may have ended the session.
  let hasCalledFinish = false;

  /** @param {string} key @param {string} value */
  const track = (key, value) => {
    if (uncommitted.has(key) || committed.get(key) !== value) uncommitted.set(key, value);
  };
  /** @param {string} key @param {string} value */
  const setUntracked = (key, value) => call('LMSSetValue', `cmi.${key}`, value);
  /** @param {string} key @param {string | number} value */
  const set = (key, value) => {
    setUntracked(key, String(value));
    track(key, String(value));
  };

  // One of `unavailable`, `review`, `open` and `finished`.
  let state = 'unavailable';
  /** @type {{ studentId: string, studentName: string, suspendData: string } | undefined} */
  let launch;
  // The app's latest report.
  /**
   * @type {{
   *   percent: number | null, suspendData: string | null, isComplete: boolean, isUnreadable: boolean,
   *   missing: number[], omitted: number[],
   * } | undefined}
   */
  let report;
  // The score that the platform has.
  /** @type {number | undefined} */
  let score;
  // The reason why saving failed.
  /** @type {string | undefined} */
  let failure;
  // Whether the assignment was ever complete.
  let isComplete = false;
  // The timer for the next look at the stored work.
  let checkTimer = 0;
  // Every version of the work that this page has sent.
  /** @type {Set<string>} */
  const sent = new Set();
  // The time that a platform gets to apply its queued writes.
  const CHECK_DELAY_MS = 3000;

  const connect = () => {
    call('LMSInitialize', '');
    for (const key of Object.keys(STAND_INS)) {
      // The kind of exit cannot be read.
      if (key !== 'core.exit') committed.set(key, get(key));
    }
    launch = {
      studentId: get('core.student_id'),
      studentName: get('core.student_name'),
      suspendData: get('suspend_data').trimEnd(),
    };
    const [copiedScore, copiedStatus] = get('core.lesson_location').split(' ');
    score = Math.max(Math.round(Number(get('core.score.raw'))) || 0, Number(copiedScore) || 0);
    isComplete = copiedStatus === 'completed';
    state = ['browse', 'review'].includes(get('core.lesson_mode')) ? 'review' : 'open';
  };

  // Returns the time since this page opened, as a `CMITimespan`.
  const sessionTime = () => {
    const seconds = performance.now() / 1000;
    return [seconds / 3600, (seconds / 60) % 60, seconds % 60]
      .map((part) => String(Math.floor(part)).padStart(2, '0'))
      .join(':');
  };

  // Sets everything but the work. The score and status never go back, because this browser may lack an omitted program.
  const setProgress = () => {
    const isGraded = report?.suspendData && report.percent !== null;
    const stored = get('core.lesson_status');
    const isStoredComplete = ['completed', 'passed'].includes(stored);
    isComplete ||= isStoredComplete || report?.isComplete;
    const progress = isComplete ? 'completed' : 'incomplete';
    if (isGraded) {
      score = Math.max(score, report.percent);
      // A copy for the next session, in case the platform does not return the score and the status.
      const copy = `${score} ${progress}`;
      const isCopied = callOptional('LMSSetValue', 'cmi.core.lesson_location', copy) === 'true';
      if (isCopied) track('core.lesson_location', copy);
      for (const [key, value] of Object.entries({ raw: score, min: 0, max: 100 })) {
        // Only the raw score is mandatory for a platform.
        if (key === 'raw' || get('core.score._children').includes(key)) set(`core.score.${key}`, value);
      }
    }
    // A status that cannot be read may be better than ours, so only graded work replaces it.
    if (!isStoredComplete && (stored || isGraded)) set('core.lesson_status', progress);
    set('core.exit', 'suspend');
    setUntracked('core.session_time', sessionTime());
  };

  // Fails if the platform holds only the start of what it was sent, and the current work is longer than that.
  const checkLength = () => {
    const stored = get('suspend_data');
    const isCut = stored && !sent.has(stored) && [...sent].some((data) => data.startsWith(stored));
    const length = report?.suspendData?.length;
    if (isCut && stored.length < length) throw new Error(`cmi.suspend_data: ${stored.length}/${length}`);
  };

  const setWork = () => {
    if (!report?.suspendData) return;
    set('suspend_data', report.suspendData);
    sent.add(report.suspendData);
    clearTimeout(checkTimer);
    checkTimer = setTimeout(() => state === 'open' && !failure && attempt(checkLength), CHECK_DELAY_MS);
    checkLength();
    launch.suspendData = report.suspendData;
  };

  // Runs every step even if one fails, so that a platform that refuses the work still gets the score.
  /** @param {...() => void} steps */
  const attempt = (...steps) => {
    failure = undefined;
    for (const step of steps) {
      try {
        step();
      } catch (error) {
        failure ??= error.message;
      }
    }
    render();
  };

  // Makes the next commit or finish send the values of a failed commit again.
  const prepareResend = () => {
    if (!hasCommitFailed) return;
    try {
      for (const [key, value] of uncommitted) setUntracked(key, STAND_INS[key](value));
      call('LMSCommit', '');
    } finally {
      for (const [key, value] of uncommitted) setUntracked(key, value);
    }
  };

  const commit = () => {
    prepareResend();
    hasCommitFailed = true;
    call('LMSCommit', '');
    // A platform that saves in the background reports success even without a connection.
    if (!navigator.onLine) throw new Error('offline');
    hasCommitFailed = false;
    for (const [key, value] of uncommitted) committed.set(key, value);
    uncommitted.clear();
  };

  // Moodle ends the session even if `LMSFinish` fails, and lets it begin again. Other platforms refuse, as theirs is still open.
  const reopen = () => {
    if (hasCalledFinish) callOptional('LMSInitialize', '');
    hasCalledFinish = false;
  };

  const save = () => {
    if (state === 'open') attempt(reopen, setProgress, setWork, commit);
  };

  const finish = () => {
    hasCalledFinish = true;
    call('LMSFinish', '');
    state = 'finished';
  };

  // Returns the key of the message to show.
  const messageKey = () => {
    if (state !== 'open') return state;
    if (failure) return navigator.onLine ? 'failed' : 'offline';
    if (!report) return 'loading';
    if (report.percent === null) return 'grading';
    if (report.missing.length > 0) return 'missing';
    if (report.omitted.length > 0) return 'omitted';
    if (report.suspendData) return 'saved';
    return report.isUnreadable ? 'unreadable' : 'ready';
  };

  const render = () => {
    const [root, appRoot] = [document, frame.contentDocument].map((page) => page?.documentElement);
    /** @type {Record<string, Record<string, string>>} */
    const translations = JSON.parse(texts);
    if (appRoot?.lang in translations) root.lang = appRoot.lang;
    bar.style.colorScheme = appRoot?.dataset.theme ?? '';
    const [key, text] = [messageKey(), translations[root.lang]];
    const items = key === 'missing' || key === 'omitted' ? report[key].join(', ') : undefined;
    /** @type {Record<string, unknown>} */
    const values = { score, reason: failure, items };
    const message = text[key].replace(/\{(\w+)\}/g, (_, name) => String(values[name]));
    if (status.textContent !== message) status.textContent = message;
    bar.classList.toggle('warning', !['loading', 'grading', 'ready', 'saved', 'finished'].includes(key));
    for (const button of [retry, back, exit]) button.textContent = text[button.id];
    frame.hidden = state === 'finished';
    retry.hidden = key !== 'failed' && key !== 'offline';
    exit.hidden = state !== 'open';
    exit.disabled = key === 'grading';
    back.hidden = frame.hidden || !appRoot?.lang || frame.contentWindow.location.hash.startsWith(`#${link}`);
  };

  const openAssignment = () => frame.contentWindow.location.replace(new URL(`${app}#${link}`, location.href));

  globalThis.faultscopeScorm = {
    // Any other assignment that is opened in the frame has nothing to do with the platform.
    launch: (assignment) => (assignment === link ? JSON.stringify(launch) : undefined),
    report(json) {
      if (json === JSON.stringify(report)) return;
      report = JSON.parse(json);
      save();
    },
  };

  frame.addEventListener('load', () => {
    if (!frame.contentDocument) return; // Local files have distinct origins.
    frame.contentWindow.addEventListener('hashchange', render);
    new MutationObserver(render).observe(frame.contentDocument.documentElement, {
      attributeFilter: ['lang', 'data-theme'],
    });
    render();
  });
  retry.addEventListener('click', save);
  back.addEventListener('click', openAssignment);
  exit.addEventListener('click', () => {
    save();
    if (!failure) attempt(finish);
  });
  addEventListener('online', save);
  // Browsers may block a platform's requests at this point, which is why every answer is committed at once.
  addEventListener('pagehide', () => {
    if (state === 'review') attempt(finish);
    if (state !== 'open') return;
    const earlierFailure = failure;
    attempt(reopen, setProgress, prepareResend, finish);
    if (!earlierFailure) return;
    // A closing page gets no reply from the server, so if the student comes back to it, the work still counts as unsaved.
    [state, failure] = ['open', earlierFailure];
    render();
  });

  if (api) attempt(connect);
  // A platform marks an activity as completed if it ends without a status.
  save();
  render();
  openAssignment();
}
