import administration from './administration';
import ai from './ai';
import common from './common';
import configs from './configs';
import fallback from './fallback';
import instances from './instances';
import mirrors from './mirrors';
import nacosimage from './nacosimage';
import oncall from './oncall';
import registry from './registry';
import signin from './signin';
import standing from './standing';
import states from './states';
import stops from './stops';

/** Simplified Chinese, keyed by the English text. */
export const zh = {
  ...common,
  ...registry,
  ...instances,
  ...oncall,
  ...configs,
  ...ai,
  ...administration,
  ...signin,
  ...nacosimage,
  ...standing,
  ...fallback,
  ...mirrors,
  ...states,
  ...stops,
};
