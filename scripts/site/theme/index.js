// The default theme with the system's fonts, and a switch to the same page in the other language.
import { useData, withBase } from 'vitepress';
import theme from 'vitepress/theme-without-fonts';
import { h } from 'vue';
import './style.css';

const LanguageSwitch = {
  setup() {
    const { lang, page } = useData();
    return () => {
      const [other, name, home] = lang.value === 'zh' ? ['en', 'English', '/'] : ['zh', '中文', '/zh/'];
      return h('a', { class: 'language-switch', lang: other, hreflang: other, href: withBase(page.value.counterpart ?? home) }, name);
    };
  },
};

export default {
  extends: theme,
  Layout: () => h(theme.Layout, null, { 'nav-bar-content-after': () => h(LanguageSwitch) }),
};
