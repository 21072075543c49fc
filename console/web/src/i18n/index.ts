import { createStore } from '../store';
import { zh } from './zh';

/** An English text. The compiler refuses one that has no Chinese translation. */
export type Message = keyof typeof zh;

const storageKey = 'rollcall-language';
const preferred = localStorage.getItem(storageKey) ?? navigator.language;

/** The user's choice, or else the browser's. */
export const language = createStore(preferred.startsWith('zh') ? 'zh-CN' : 'en');
document.documentElement.lang = language.get();

export function toggleLanguage() {
  const next = language.get() === 'en' ? 'zh-CN' : 'en';
  document.documentElement.lang = next;
  localStorage.setItem(storageKey, next);
  language.set(next);
}

/** Translates a message and fills in its {placeholders}. */
export function t(message: Message, values: Record<string, string | number | boolean> = {}): string {
  const text = language.get() === 'en' ? message : zh[message];
  return text.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name]));
}

/** Translates a word that the server chose, such as the kind of an event. An unknown one stays as it is. */
export const term = (word: string) => (Object.hasOwn(zh, word) ? t(word as Message) : word);
