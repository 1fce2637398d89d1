// Puts the chapters that teach a topic at the top of the search results. mdBook ranks sections by how often they use a word, and so
// prefers tables and exercises. A chapter teaches the topic in its title, and the names that "Other names" in words.md gives it.
/* global elasticlunr, path_to_root */
'use strict';

/** Maximum number of chapters above mdBook's results: our choice. */
const MOST_CHAPTERS = 3;

const OTHER_NAMES = new URL(`${path_to_root}words.html#other-names`, document.baseURI);

/** @typedef {{ names: string[], link: URL }} Row A row of the table of other names. */

/** @type {Promise<Row[]> | undefined} */
let otherNames;

/** Returns the stems of a text's words between spaces, so that "Vector clocks" contains "vector clock". @param {string} text */
const stems = text => ` ${elasticlunr.tokenizer(text).map(elasticlunr.stemmer).join(' ')} `;

/** @returns {Promise<Row[]>} */
async function loadOtherNames() {
  // A book that is opened as a file cannot fetch, and has only its titles.
  const text = await fetch(OTHER_NAMES).then(response => response.text(), () => '');
  const page = new DOMParser().parseFromString(text, 'text/html');
  return [...page.querySelectorAll(`${OTHER_NAMES.hash} ~ * tbody tr`)].map(({ children: [ours, others, chapter] }) => ({
    names: `${ours.textContent}, ${others.textContent}`.split(', '),
    link: new URL(chapter.querySelector('a').getAttribute('href'), OTHER_NAMES),
  }));
}

/** Returns the chapters that teach a topic, first those with exactly this name, and then those of the core. @param {string} query @param {Row[]} rows */
function chaptersOn(query, rows) {
  const wanted = stems(query);
  const chapters = [...document.querySelectorAll('#mdbook-sidebar .chapter a:not([href^="#"])')];
  const titleOf = (/** @type {URL} */ link) => chapters.find(chapter => chapter.pathname === link.pathname)?.textContent ?? '';

  // The words after the colon of a title name the chapter's story, and not its topic.
  const byTitle = chapters
    .filter(chapter => stems(chapter.textContent.split(':')[0]).includes(wanted))
    .map(chapter => ({ link: new URL(chapter.href), title: chapter.textContent, names: [] }));
  const byName = rows
    .filter(row => row.names.some(name => stems(name) === wanted))
    .map(row => ({ ...row, title: titleOf(row.link) }));

  const found = [...byName, ...byTitle].filter(({ title }, index, all) => all.findIndex(other => other.title === title) === index);
  const isCore = (/** @type {{ title: string }} */ { title }) => Number(/^\d+\. /.test(title));
  const rank = (/** @type {{ title: string, names: string[] }} */ chapter) => 2 * Math.sign(chapter.names.length) + isCore(chapter);
  return found.sort((one, other) => rank(other) - rank(one)).slice(0, MOST_CHAPTERS);
}

/** @param {Row & { title: string }} chapter */
function resultFor({ link, title, names }) {
  const teaser = names.length ? `The chapter on: ${names.join(', ')}` : 'The whole chapter';
  const result = document.createElement('li');
  result.append(
    Object.assign(document.createElement('a'), { href: link, textContent: title }),
    Object.assign(document.createElement('span'), { className: 'teaser', textContent: teaser }),
  );
  return result;
}

/** Changes the results that mdBook has just listed. @param {HTMLElement} results @param {Row[]} rows */
function putChaptersFirst(results, rows) {
  const query = document.getElementById('mdbook-searchbar').value.trim();
  if (!query) return;

  const chapters = chaptersOn(query, rows);
  // The long table has nearly every term, and its result leads only to its top.
  const table = results.querySelector(`a[href$="${OTHER_NAMES.hash}"]`)?.parentElement;
  if (table) results.append(table);
  results.prepend(...chapters.map(resultFor));

  const count = results.children.length;
  if (chapters.length) {
    document.getElementById('mdbook-searchresults-header').textContent = `${count} search result${count > 1 ? 's' : ''} for '${query}':`;
  }
}

(() => {
  const results = document.getElementById('mdbook-searchresults');
  let searches = 0;
  const observer = new MutationObserver(async () => {
    const search = searches += 1;
    const rows = await (otherNames ??= loadOtherNames());
    if (search !== searches) return;

    putChaptersFirst(results, rows);
    // Our own changes are no new search.
    observer.takeRecords();
  });
  // mdBook writes this line after each search, also if it has found nothing.
  observer.observe(document.getElementById('mdbook-searchresults-header'), { childList: true });
})();
