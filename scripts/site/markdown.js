// Makes VitePress read Markdown as GitHub does. Both parse CommonMark, and github-slugger gives GitHub's anchors.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { slug } from 'github-slugger';
import { createMarkdownRenderer } from 'vitepress';
import { address, original, resolve } from './pages.js';

// scripts/docs.sh copies the pages here.
const copies = fileURLToPath(new URL('..', import.meta.url));

function rewriteLinks(md) {
  const render = md.renderer.rules.link_open;
  md.renderer.rules.link_open = (tokens, i, options, env, self) => {
    const target = resolve(original(relative(copies, env.realPath ?? env.path)), tokens[i].attrGet('href'));
    if (target && !tokens[i].attrGet('href').startsWith('#')) {
      tokens[i].attrSet('href', address(target.path) + (target.anchor && `#${target.anchor}`));
    }
    return render(tokens, i, options, env, self);
  };
}

// Each page becomes a Vue template, which would evaluate the {{ }} of a quoted Go template.
function escapeBraces(md) {
  for (const rule of ['text', 'code_inline', 'code_block']) {
    const render = md.renderer.rules[rule];
    md.renderer.rules[rule] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
  }
}

// HTML is off, so the comment on the first line of a generated page would show as text.
function hideGeneratedNotice(md) {
  md.core.ruler.before('normalize', 'generated', (state) => {
    state.src = state.src.replace(/^<!-- Code generated .*-->\n/, '');
  });
}

export const markdown = {
  html: false,
  attrs: { disable: true },
  anchor: { slugify: (heading) => slug(heading) },
  languages: [{ name: 'haproxy', scopeName: 'source.haproxy', patterns: [] }], // plain text: the highlighter has no grammar for it
  config: (md) => md.disable(['snippet', 'emoji']).use(rewriteLinks).use(escapeBraces).use(hideGeneratedNotice),
};

const parser = await createMarkdownRenderer(copies, markdown, basePath());

export function basePath() {
  return `/${process.env.ROLLCALL_SITE_BASE ?? ''}/`.replace(/\/+/g, '/');
}

/** The tokens of a page, as markdown-it defines them. */
export const parse = (page) => parser.parse(readFileSync(page, 'utf8'), {});

/** The links and images among the tokens of a page, without those that lead from a heading to itself. */
export function linksIn(tokens) {
  const inline = tokens.flatMap((token) => token.children ?? []);
  return inline.flatMap((token, i) => {
    if (token.type === 'image') return [{ href: token.attrGet('src'), text: token.content, image: true }];
    if (token.type !== 'link_open' || token.attrGet('class') === 'header-anchor') return [];
    let text = '';
    for (let j = i; inline[j].type !== 'link_close'; j++) text += inline[j].content;
    return [{ href: token.attrGet('href'), text, image: false }];
  });
}
