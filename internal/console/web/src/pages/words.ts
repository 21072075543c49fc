import { translator } from '../i18n';
import zh from '../i18n/zh/pages';

/** For the pages that are loaded on demand and have no texts of their own. */
export const t = translator(zh);
