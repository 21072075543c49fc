// The search runs in the browser. VitePress sends it the source text of these functions, so they can use nothing around them.
// After an update of VitePress, search from a Chinese page for a Chinese phrase and for a flag of the reference.
import { basePath } from './markdown.js';
import { addressesIn, chineseGuide, contributing, guide } from './navigation.js';

// Chinese has no spaces, so each pair of neighbouring characters is a term. Unlike a dictionary, this splits a
// query and a page in the same way: 替换节点 finds 替换丢失的节点. A name such as --data-dir counts whole and in its parts.
function tokenize(text) {
  return (text.replace(/&#?\w+;/g, ' ').match(/\p{sc=Han}+|[a-z0-9]+(?:[-_.][a-z0-9]+)*/giu) ?? []).flatMap((run) => {
    if (/^[a-z0-9]/i.test(run)) return [...new Set([run, ...run.split(/[-_.]/)])];
    return run.length === 1 ? [run] : Array.from(run.slice(1), (second, i) => run[i] + second);
  });
}

// Without their endings, "replace nodes" finds "replacing a node".
function processTerm(term) {
  const word = term.toLowerCase();
  if (/^(an?|the|to|of|in|on|is|it|i|do|my|how|and|如何|怎么)$/.test(word)) return null;
  return word.replace(/(..[^s])s$/, '$1').replace(/(...)(ing|ion|ed|e)$/, '$1');
}

// The reference has the weight 1. A result in the other language's guide repeats one in the reader's own, so it comes late.
function weightsFor(own, other) {
  const weigh = (section, weight) => addressesIn(section).map((link) => [basePath() + link.slice(1), weight]);
  return Object.fromEntries([...weigh(own, 2.5), ...weigh(other, 0.2), ...weigh(contributing, 0.4), ...weigh({ link: '/CHANGELOG.html' }, 0.4)]);
}

const weights = JSON.stringify({ en: weightsFor(guide, chineseGuide), zh: weightsFor(chineseGuide, guide) });
const boostDocument = new Function('id', `return (${weights})[document.documentElement.lang][id.split('#')[0]] ?? 1`);

const chinese = {
  button: { buttonText: '搜索', buttonAriaLabel: '搜索' },
  modal: {
    displayDetails: '显示摘要',
    resetButtonTitle: '清除',
    backButtonTitle: '返回',
    noResultsText: '没有找到',
    footer: { selectText: '打开', navigateText: '切换', closeText: '关闭' },
  },
};

export const search = {
  provider: 'local',
  options: {
    detailedView: true,
    locales: { zh: { translations: chinese } },
    miniSearch: {
      options: { tokenize, processTerm },
      searchOptions: { fuzzy: false, prefix: (_term, i, terms) => i === terms.length - 1, boostDocument },
    },
  },
};

// VitePress keeps an index for each language, but readers of the Chinese guide need the English reference too. It picks the index
// by the folder of a page's source. No copy is in a folder named zh, so the root's index has all; this plug-in gives it to both languages.
export const oneIndex = {
  name: 'one-search-index',
  transform(code, id) {
    if (id !== '/@localSearchIndex') return null;
    if (!code.includes('"root"') || code.includes('"zh"')) throw new Error(`want one search index with all pages, got: ${code}`);
    return "const all = () => import('@localSearchIndexroot'); export default { root: all, zh: all };";
  },
};
