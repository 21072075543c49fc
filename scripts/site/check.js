// Reports each broken link or anchor, and each page that the navigation lacks. VitePress itself checks no anchors.
import { linksIn, parse } from './markdown.js';
import { addressesIn, chineseGuide, contributing, guide, reference } from './navigation.js';
import { address, files, homes, isFolder, pages, resolve } from './pages.js';

const tokens = Object.fromEntries(pages.map((page) => [page, parse(page)]));
const listed = [...[guide, chineseGuide, reference, contributing].flatMap(addressesIn), ...Object.values(homes).map(address)];

function faultOf(page, { href, image }) {
  const target = resolve(page, href);
  if (!target) return image ? 'the site loads nothing from other hosts' : null;
  const { path, anchor } = target;
  if (!files.includes(path) && !isFolder(path)) return 'no such file';
  if (anchor && tokens[path]?.every((token) => token.attrGet('id') !== anchor)) return 'no such heading';
  return null;
}

const faults = [];
let checked = 0;
for (const page of pages) {
  if (!listed.includes(address(page))) faults.push(`${page}: not in the navigation; list it in ${homes.en} or in its folder's index`);
  for (const link of linksIn(tokens[page])) {
    const fault = faultOf(page, link);
    if (fault) faults.push(`${page}: ${decodeURI(link.href)}: ${fault}`);
    checked++;
  }
}
for (const fault of faults) console.error(fault);
console.log(`${pages.length} pages, ${checked} links, ${faults.length} faults`);
process.exitCode = faults.length > 0 ? 1 : 0;
