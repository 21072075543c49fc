// Back returns to the place that a list was left at. Following a link starts at the top.
import { useEffect, useState } from 'react';

const places = new Map<string, unknown>();

let wentBack = false;
addEventListener('popstate', () => (wentBack = true));
addEventListener('pushState', () => (wentBack = false)); // the router's event

/** State such as a list's page, which the name tells from that of other lists on the same URL. */
export function usePlace<T>(name: string, initial: T) {
  const key = `${location.href} ${name}`;
  const [place, setPlace] = useState(() => (wentBack && places.has(key) ? (places.get(key) as T) : initial));
  useEffect(() => void places.set(key, place), [key, place]);
  return [place, setPlace] as const;
}
