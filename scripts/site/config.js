// VitePress' configuration. scripts/docs.sh runs it from the root of the repository.
import { basePath, markdown } from './markdown.js';
import { addressesIn, chineseGuide, contributing, guide, reference } from './navigation.js';
import { address, counterpart, files, original, pages, repository, route } from './pages.js';
import { oneIndex, search } from './search.js';

function menus(own, other, ...rest) {
  return {
    sidebar: [own, { ...other, collapsed: true }, ...rest],
    nav: [own, ...rest].map((section) => ({ text: section.text, link: addressesIn(section)[0], activeMatch: patternOf(section) })),
  };
}

const patternOf = (section) => `^(${addressesIn(section).join('|').replaceAll('.html', '')})$`;
const source = `${repository}/blob/main/:path`;

const english = {
  ...menus(guide, chineseGuide, reference, contributing),
  outline: { level: [2, 3] },
  editLink: { pattern: source, text: 'This page on GitHub' },
};

const chinese = {
  ...menus(chineseGuide, guide, { ...reference, text: '参考手册（英文）' }, { ...contributing, text: '参与开发（英文）' }),
  outline: { level: [2, 3], label: '本页目录' },
  editLink: { pattern: source, text: '在 GitHub 上查看本页' },
  docFooter: { prev: '上一页', next: '下一页' },
  sidebarMenuLabel: '目录',
  returnToTopLabel: '回到顶部',
  darkModeSwitchLabel: '深色模式',
  skipToContentLabel: '跳到正文',
};

export default {
  title: 'rollcall',
  description: 'A service registry and configuration service that replaces Nacos',
  base: basePath(),
  head: [['link', { rel: 'icon', href: `${basePath()}logo.svg` }]],
  srcExclude: files.filter((file) => file.endsWith('.md') && !pages.includes(file)),
  rewrites: (copy) => route(original(copy)),
  ignoreDeadLinks: 'localhostLinks',
  metaChunk: true,
  markdown,
  // Locales without a label get no language menu. That menu would lead to translations that do not exist; the theme has its own switch.
  locales: { root: { lang: 'en', themeConfig: english }, zh: { lang: 'zh', themeConfig: chinese } },
  themeConfig: { logo: '/logo.svg', search },
  transformPageData: ({ filePath }) => ({ filePath: original(filePath), counterpart: address(counterpart(original(filePath))) }),
  vite: { plugins: [oneIndex], build: { chunkSizeWarningLimit: 2000 } }, // in kB; the index is one chunk, loaded at the first search
};
