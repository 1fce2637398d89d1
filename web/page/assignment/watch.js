// The tab "Run": plays one run of a student's code, and marks the line of its current step.
/* global $, field, MAIN_FILE, Runs, STOPPED, Stage, complain, differ, drawOutcome, forgetSeeds, messageOf, notify, trySeeds, typedSeed, varied, wishFor */
/* exported Watcher */
'use strict';

/** Returns the wish for a scenario of a folder. @param {Files} folder @param {string} name @param {number | null} seed `null` is the scenario's own. */
const wishIn = (folder, name, seed) => ({ ...wishFor(name), text: folder[name], seed, code: folder[MAIN_FILE], folder, isAllowed: true });

class Watcher {
  stage = new Stage({ branched: () => this.#draw(), stepped: step => this.#onStep(step) });
  /** @type {Runs | null} The run that is being made. */
  #coming = null;
  /** @type {TestOrigin | null} The last test with a script that was watched. No scenario has its steps, so only the test can run it again. */
  #script = null;
  /** The number of runs that were stopped. A result from before the last stop is dropped. */
  #stops = 0;
  #editor;
  #files;
  #repeat;

  /** @param {FileEditor} editor @param {() => Files} files Returns the student's current files. @param {Tests['repeat']} repeat */
  constructor(editor, files, repeat) {
    this.#editor = editor;
    this.#files = files;
    this.#repeat = repeat;
    $('wanted').onsubmit = event => {
      event.preventDefault();
      this.#runWanted();
    };
    $('scenario').onchange = () => {
      this.list();
      field('seed').value = '';
      this.#runWanted();
    };
    $('try').onclick = async () => {
      const branch = this.stage.shown?.branch;
      if (branch?.wish.name !== field('scenario').value || differ(branch.wish.folder ?? {}, files())) await this.#runWanted(false);
      const { shown } = this.stage;
      if (shown) await trySeeds(shown, seed => this.#run(varied(shown.branch.wish, { seed })));
    };
  }

  /** Lists the student's scenarios, and the script if it is the chosen one. @param {string} chosen */
  list(chosen = field('scenario').value) {
    const isScript = chosen === this.#script?.scenario;
    const paths = [...Object.keys(this.#files()).filter(path => path.endsWith('.ron')), ...isScript ? [chosen] : []];
    $('scenario').replaceChildren(...paths.map(path => new Option(path, path, false, path === chosen)));
    // The test of a script has its own seeds.
    field('seed').disabled = field('try').disabled = isScript;
  }

  /** Plays the failure of a test. The fields get the test's scenario and seed, so that "Run it" tries the same case. @param {Failure} failure */
  watch({ folder, file, seed, origin }) {
    this.#script = origin.scenario.endsWith('.ron') ? null : origin;
    return this.#run(wishIn(folder, file, seed), origin);
  }

  /** Makes a run and shows it. @param {Wish} wish @param {Pick<TestOrigin, 'scenario' | 'seed'>} origin */
  async #run(wish, origin = { scenario: wish.name, seed: wish.seed }, plays = true) {
    this.stop();
    this.list(origin.scenario);
    field('seed').value = String(origin.seed ?? '');
    const isStory = origin.scenario !== wish.name;
    const runs = this.#coming = new Runs(wish, true);
    try {
      const branch = await runs.open();
      if (runs !== this.#coming) return;
      this.#coming = null;
      $('player').hidden = false;
      // The player usually starts shortly before the first fault. A story plays from its first step.
      const player = this.stage.show(runs, branch, isStory ? 0 : undefined);
      if (!isStory) field('seed').value = String(branch.film.seed);
      this.#draw();
      if (runs.misfit && !branch.failure) complain(runs.misfit);
      if (plays && !matchMedia('(prefers-reduced-motion)').matches) player.play();
    } catch (error) {
      runs.close();
      if (runs === this.#coming) this.#fail(error);
    }
  }

  /** Runs the test of a script with the current files, and plays its failure. @param {TestOrigin} script */
  async #runScript({ test }) {
    this.stop();
    const stops = this.#stops;
    try {
      const { result, failures } = await this.#repeat(test);
      if (stops !== this.#stops) return;
      if (failures.length) return await this.watch(failures[0]);

      complain(result.finding ?? '');
      if (!result.finding) $('outcome').textContent = `✓ The test "${test}" passes. A script leaves a run to watch only if it fails.`;
    } catch (error) {
      if (stops === this.#stops) this.#fail(error);
    }
  }

  /** @param {unknown} error */
  #fail(error) {
    this.#draw();
    (messageOf(error) === STOPPED ? notify : complain)(messageOf(error));
  }

  /** Ends the run, so that its worker is free for other work. */
  stop() {
    this.#coming?.close();
    this.#coming = null;
    this.#stops += 1;
    this.stage.clear();
    $('player').hidden = $('branches').hidden = true;
    drawOutcome();
    this.noteState();
  }

  /** Says so if the run is of earlier files, or if its times are no true ones. */
  noteState() {
    const branch = this.stage.shown?.branch;
    $('older').hidden = !branch?.wish.folder || !differ(branch.wish.folder, this.#files());
    $('scheduled').hidden = !branch?.isScheduled;
  }

  /** Runs the current files with the scenario and the seed of the fields. The faults by hand stay, unless it is another scenario. */
  #runWanted(plays = true) {
    const [scenario, seed] = [field('scenario').value, field('seed').value];
    if (scenario === this.#script?.scenario) return this.#runScript(this.#script);

    const before = this.stage.shown?.branch.wish;
    const wish = wishIn(this.#files(), scenario, seed === '' ? null : typedSeed());
    return this.#run({ ...wish, deeds: before?.name === scenario ? before.deeds : [] }, undefined, plays);
  }

  #draw() {
    const branch = this.stage.shown?.branch;
    // The verdicts of a run that an error has ended would be about its beginning only.
    drawOutcome(branch?.failure ? undefined : branch?.film);
    forgetSeeds(branch);
    this.noteState();
    complain(branch?.failure ?? '');
  }

  /** @param {Step | null} step */
  #onStep(step) {
    const [{ shown }, { pane }] = [this.stage, this.#editor];
    $('step').textContent = step && `${step.file}:${step.line}, ${step.handler}: ${step.words}`;
    const isOpen = step?.file === pane.name && shown?.branch.wish.folder?.[pane.name] === pane.text;
    pane.mark('stepped', isOpen ? step.line : 0);
  }
}
