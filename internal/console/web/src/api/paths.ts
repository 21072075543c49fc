/** The path under which a proxy serves this node; empty without one. The script is PREFIX/ui/assets/NAME.js. */
export const prefix = new URL(import.meta.url).pathname.replace(/\/ui\/(assets|src\/api)\/[^/]*$/, '');

/** Where the node serves Nacos' routes, after the prefix. */
export const contextPath = document.querySelector<HTMLMetaElement>('meta[name=context-path]')?.content ?? '/nacos';
