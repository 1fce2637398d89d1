// Keeps a visitor's work in the browser. All editors use it: that of an assignment, of a protocol, and of a lesson's scenario.
//
// A draft has no copy of its own, but reads the storage each time. So it never overwrites a change that another tab has made to another file.
/* global $, PROGRAM */
/* exported Draft, SCENARIO_FILE, differ, drawDraft, followOtherTabs */
'use strict';

/**
 * @typedef {Record<string, string>} Files The texts of files by their paths.
 *
 * @typedef {object} Version
 * @property {Files} changed The files that an action has replaced.
 * @property {string | null} action Without one, the files are an edit of a link.
 * @property {number} time
 * @property {string} [path] The only file that the action was about. Going back then leaves the others as they are.
 * @property {boolean} [isUnallowed] Whether it has the code of a link that the visitor has not allowed to run.
 *
 * @typedef {{ changed: Files, earlier: Version[] }} Stored The newest version comes first.
 */

/** The name of the visitor's scenario in the live page. */
const SCENARIO_FILE = 'mine.ron';

/** Maximum number of letters with which a version is shown: our choice. */
const PREVIEW = 40;

/** @type {Map<string, Stored>} The drafts that the browser has refused, by their keys. They last until the page is closed. */
const unsavedDrafts = new Map();

/** Returns whether the current files have changed since some were used. @param {Files} used @param {Files} current */
const differ = (used, current) => Object.keys({ ...used, ...current }).some(path => !path.startsWith('.') && used[path] !== current[path]);

/** @param {string} key @returns {Stored} */
function readStored(key) {
  try {
    const { changed = {}, earlier = [], code, text } = JSON.parse(localStorage.getItem(key) ?? '{}');
    // Earlier releases stored a protocol as `code` and `text`.
    return { changed: code === undefined ? changed : { [PROGRAM]: code, [SCENARIO_FILE]: text }, earlier };
  } catch {
    return { changed: {}, earlier: [] };
  }
}

/** Returns whether the browser has accepted a draft. @param {string} key @param {Stored} stored */
function writeStored(key, stored) {
  try {
    localStorage.setItem(key, JSON.stringify(stored));
    return true;
  } catch {
    return false;
  }
}

/** The files of one editor, and their earlier versions. Only the files that differ from the given ones are stored. */
class Draft {
  /** @param {string} name @param {Files} given */
  constructor(name, given = {}) {
    // Several sites can share a host, so the key has the folder.
    this.key = `pessimist ${location.pathname.replace(/[^/]*$/, '')} ${name}`;
    this.given = given;
  }

  get stored() {
    return unsavedDrafts.get(this.key) ?? readStored(this.key);
  }

  /** @returns {Files} */
  get files() {
    return { ...this.given, ...this.stored.changed };
  }

  /** Whether the visitor has changed any file. */
  get isBegun() {
    return differ({}, this.stored.changed);
  }

  /** Changes or adds some files. @param {Files} files */
  write(files) {
    const { changed, earlier } = this.stored;
    this.#keep(this.#changedAmong({ ...changed, ...files }), earlier);
  }

  /**
   * Replaces all files, and keeps the current ones as a version. A given file that is missing stays as it was given.
   * @param {Files} files @param {string} action @param {string} [path] The only file that differs.
   */
  replace(files, action, path) {
    const { changed: current, earlier } = this.stored;
    const changed = this.#changedAmong(files);
    if (!differ(changed, current)) return;

    const others = earlier.filter(version => differ(version.changed, current) && differ(version.changed, changed));
    const version = this.isBegun ? [{ changed: current, action, time: Date.now(), path }] : [];
    this.#keep(changed, [...version, ...others]);
  }

  /** Keeps an edit of a link among the versions, and leaves the files as they are. @param {Files} before @param {Files} after @param {boolean} isAllowed */
  keepAside(before, after, isAllowed) {
    const { changed, earlier } = this.stored;
    const others = earlier.filter(version => version.action !== null || differ(version.changed, before));
    this.#keep(changed, [{ changed: after, action: null, time: Date.now(), isUnallowed: !isAllowed }, ...others]);
  }

  /** @param {Files} files */
  #changedAmong(files) {
    return Object.fromEntries(Object.entries(files).filter(([path, text]) => text !== this.given[path]).sort());
  }

  /** Returns the files after going back to a version. @param {Pick<Version, 'changed' | 'path'>} version */
  filesOf({ changed, path }) {
    const then = { ...this.given, ...changed };
    if (!path) return then;

    const others = Object.entries(this.files).filter(([other]) => other !== path);
    return Object.fromEntries(path in then ? [...others, [path, then[path]]] : others);
  }

  /** @param {Files} changed @param {Version[]} earlier */
  #keep(changed, earlier) {
    unsavedDrafts.delete(this.key);

    // In a full storage, the oldest versions make room. The newest one stays, because it can be all that is left of the visitor's work.
    for (let count = earlier.length; count >= Math.min(earlier.length, 1); count -= 1) {
      if (writeStored(this.key, { changed, earlier: earlier.slice(0, count) })) return;
    }
    unsavedDrafts.set(this.key, { changed, earlier });
  }
}

/** @param {Version} version */
function versionLabel({ action, time }) {
  const when = new Date(time).toLocaleString([], { dateStyle: 'short', timeStyle: 'medium' });
  return `${action === null ? 'Your edit of a link' : `Before ${action}`}, ${when}`;
}

/** Names the files that going back would change, and quotes the first line that would come back. @param {Files} files @param {Files} shown */
function preview(files, shown) {
  const paths = Object.keys({ ...files, ...shown }).filter(path => files[path] !== shown[path]);
  const known = new Set(shown[paths[0]]?.split('\n'));
  const line = files[paths[0]]?.split('\n').find(it => !known.has(it))?.trim().slice(0, PREVIEW);
  return `${paths.join(', ')}${line ? `: ${line}` : ''}`;
}

/**
 * Lists the versions of a draft that the editor does not show, and warns if the browser does not keep the draft.
 * @param {Draft} draft @param {Files} shown The files in the editor.
 * @param {HTMLSelectElement} list The button that goes back follows it.
 * @param {(unallowed?: Files) => void} onRestore Is called when the chosen version has become the draft's files. Code that may not run yet is
 *   only passed to it.
 */
function drawDraft(draft, shown, list, onRestore) {
  const { changed, earlier } = draft.stored;
  /** @type {(Partial<Version> & { changed: Files, label: string })[]} */
  const versions = [...differ({}, changed) ? [{ changed, label: 'Your latest text' }] : [], ...earlier.map(it => ({ ...it, label: versionLabel(it) }))];
  const offered = versions.filter(version => differ(draft.filesOf(version), shown));

  list.replaceChildren(new Option('Earlier versions'), ...offered.map(it => new Option(`${it.label} (${preview(draft.filesOf(it), shown)})`)));
  list.hidden = offered.length === 0;

  // An arrow key changes the choice, so only the button goes back.
  const button = /** @type {HTMLButtonElement} */ (list.nextElementSibling);
  button.hidden = true;
  list.onchange = () => { button.hidden = list.selectedIndex === 0; };
  button.onclick = () => {
    const version = offered[list.selectedIndex - 1];
    if (version.isUnallowed) return onRestore(version.changed);
    draft.replace(draft.filesOf(version), 'going back', version.path);
    onRestore();
  };
  $('unsaved').hidden = !unsavedDrafts.has(draft.key);
}

/** Calls a function whenever another tab may have changed a draft. @param {() => void} listener */
function followOtherTabs(listener) {
  addEventListener('storage', listener);
  // A page gets no events while it waits in the browser's history.
  addEventListener('pageshow', ({ persisted }) => persisted && listener());
}

addEventListener('beforeunload', event => unsavedDrafts.size > 0 && event.preventDefault());
