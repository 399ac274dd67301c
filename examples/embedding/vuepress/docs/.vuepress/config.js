import { viteBundler } from '@vuepress/bundler-vite';
import { defaultTheme } from '@vuepress/theme-default';

export default {
  title: 'Handbook',
  base: '/handbook/',
  head: [['script', { src: '/handbook/faultscope/fault-scope.js', async: true }]],
  bundler: viteBundler({
    vuePluginOptions: { template: { compilerOptions: { isCustomElement: (tag) => tag === 'fault-scope' } } },
  }),
  theme: defaultTheme(),
};
