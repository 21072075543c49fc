// The files of the repository, by their path from its root, and their addresses on the site.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { posix } from 'node:path';

export const repository = process.env.ROLLCALL_SITE_REPOSITORY || 'https://github.com/rollcall-io/rollcall';

// Ignored files do not count: a link to one would work only on its author's machine.
export const files = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { encoding: 'utf8' })
  .split('\0')
  .filter((file) => existsSync(file));

export const pages = files.filter((file) => file.endsWith('.md') && !/^\.|\/testdata\//.test(file));

export const homes = { en: 'docs/README.md', zh: 'docs/zh/README.md' };

/** The page of which scripts/docs.sh made a copy. */
export const original = (copy) => copy.replace(/^docs\/chinese\//, 'docs/zh/');

export const isFolder = (path) => path === '.' || files.some((file) => file.startsWith(`${path}/`));

/** A page's path on the site, still with .md. The docs folder is the site's root, so pages above it need other names where they would clash. */
export function route(page) {
  const renamed = { 'README.md': 'about.md', 'README.zh.md': 'zh/about.md', 'SECURITY.md': 'vulnerabilities.md' };
  return renamed[page] ?? page.replace(/^docs\//, '').replace(/README\.md$/, 'index.md');
}

export function address(path) {
  if (!pages.includes(path)) return `${repository}/${isFolder(path) ? 'tree' : 'blob'}/main/${path}`;
  return `/${route(path)}`.replace(/\/index\.md$/, '/').replace(/\.md$/, '.html');
}

/** The path and the anchor that a link on a page leads to, or null if it leaves the repository. */
export function resolve(page, href) {
  if (/^([a-z][a-z0-9+.-]*:|\/\/)/i.test(href)) return null;
  const [relative, anchor = ''] = href.split('#').map(decodeURIComponent);
  const path = relative ? posix.join(relative.startsWith('/') ? '.' : posix.dirname(page), relative, '.') : page;
  const readme = posix.join(path, 'README.md');
  return { path: pages.includes(readme) ? readme : path, anchor };
}

/** The same page in the other language. A page without a translation has the Chinese home page. */
export function counterpart(page) {
  const guide = pages.filter((path) => path.startsWith('docs/guide/'));
  const pairs = [[homes.en, homes.zh], ['README.md', 'README.zh.md'], ...guide.map((path) => [path, path.replace('/guide/', '/zh/')])];
  return pairs.find((pair) => pair.includes(page))?.find((path) => path !== page) ?? homes.zh;
}
