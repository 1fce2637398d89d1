// The types of what the live page uses from scripts that it does not own: the player, the diagram, the libraries, and `catalog.js`.

/** The parts of a film that the page reads. `src/report/film.rs` writes it. */
interface LiveFilm {
  name: string;
  title: string;
  seed: number;
  variant: string | null;
  digest: string;
  nodes: [string, string][];
  cuts: [number, [number, number][]][];
  scenes: { time: number; text: string }[];
  verdicts: [string, string][];
  pace: [time: number, ...rest: unknown[]][];
  broken: { time: number; name: string; headline: string }[];
  alarms: { time: number }[];
}

/** A label, the fault in the notation of scenarios, and its words. */
type LiveHand = [string, (node: string) => string, string];

interface LivePlayer {
  at: number;
  begun: boolean;
  playing: boolean;
  isVoter: boolean;
  place: HTMLElement;
  timeline: { run(shown: number): number; shown(time: number): number; last: { shown: number } };
  load(film: LiveFilm, time?: number): void;
  seek(shown: number): void;
  ask(question: number): boolean;
  play(): void;
  pause(): void;
  time(): number;
}

declare const Pessimist: { Player: new (place: HTMLElement, film: LiveFilm, options?: object) => LivePlayer };
declare function markDiagram(root: ShadowRoot, data: unknown): (time: number, label: string) => void;

/** `web/libraries/build.mjs` writes these. */
declare const editorLibrary: typeof import('../libraries/editor.mjs');
declare const formatsLibrary: typeof import('../libraries/formats.mjs');

/** `web/record.mjs` writes this. */
declare const CATALOG: {
  /** The list of the course: `NAME` or `NAME.VARIANT`, its title, and its heading. */
  scenarios: [string, string, string][];
  /** The chapter of the book that begins with a scenario, by that scenario's name. */
  chapters: Record<string, string>;
  /** The files in `scenarios/`, without `.ron`. */
  texts: string[];
  /** The files in `runs/`, without `.json`. */
  recorded: string[];
  /** The size of each compressed file. */
  bytes: Record<string, number>;
};
