export default {
  title: 'Handbook',
  base: '/handbook/',
  head: [['script', { src: '/handbook/faultscope/fault-scope.js', async: '' }]],
  markdown: { languages: [{ name: 'faultscope', scopeName: 'source.faultscope', patterns: [] }] },
  vue: { template: { compilerOptions: { isCustomElement: (tag) => tag === 'fault-scope' } } },
};
