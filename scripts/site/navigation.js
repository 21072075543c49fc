// The navigation is read from the home pages, so that readers on GitHub and on the site have the same index.
// A second-level heading starts a section. A list item is one link, or a group: "Name: link, link".
import { linksIn, parse } from './markdown.js';
import { address, homes, pages, resolve } from './pages.js';

// This index brings along the pages in its folder to which it links.
const index = 'examples/README.md';

const plain = (inline) => inline.children.filter(({ type }) => type !== 'html_inline').map(({ content }) => content).join('').trim();

function entry(page, name) {
  const item = { text: name[0].toUpperCase() + name.slice(1), link: address(page) };
  if (page !== index) return item;
  const linked = linksIn(parse(page)).map(({ href }) => resolve(page, href)?.path);
  const below = pages.filter((path) => path !== page && path.startsWith(page.replace('README.md', '')) && linked.includes(path));
  return { ...item, collapsed: true, items: below.map((path) => ({ text: plain(parse(path)[1]), link: address(path) })) };
}

function listItem(home, inline) {
  const items = linksIn([inline]).map(({ href, text }) => entry(resolve(home, href)?.path ?? href, text));
  const group = inline.content.match(/^([^[]+):/)?.[1];
  return group ? [{ text: group, collapsed: true, items }] : items;
}

function sectionsOf(home) {
  const sections = [];
  parse(home).forEach((token, i, tokens) => {
    if (token.type === 'heading_open' && token.tag === 'h2') sections.push({ text: plain(tokens[i + 1]), collapsed: false, items: [] });
    if (token.type === 'list_item_open') sections.at(-1)?.items.push(...listItem(home, tokens[i + 2]));
  });
  return sections;
}

export const [guide, reference, contributing] = sectionsOf(homes.en);
export const [chineseGuide] = sectionsOf(homes.zh);

export const addressesIn = ({ link, items = [] }) => [link ?? [], ...items.map(addressesIn)].flat();
