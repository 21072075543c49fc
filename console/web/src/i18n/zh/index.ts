import administration from './administration';
import common from './common';
import registry from './registry';
import states from './states';

/** Simplified Chinese, keyed by the English text. */
export const zh = { ...common, ...registry, ...administration, ...states };
