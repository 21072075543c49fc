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

/** Makes a t that knows more texts, for a script that is loaded on demand. */
export function translator<More extends string = never>(more?: Record<More, string>) {
  const known = { ...zh, ...more } as Record<Message | More, string>;
  return (message: Message | More, values: Record<string, string | number | boolean> = {}): string => {
    const text = language.get() === 'en' ? message : known[message];
    return text.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name]));
  };
}

/** Translates a message and fills in its {placeholders}. */
export const t = translator();

/** Translates a word that the server chose, such as the kind of an event. An unknown one stays as it is. */
export const term = (word: string) => (Object.hasOwn(zh, word) ? t(word as Message) : word);
