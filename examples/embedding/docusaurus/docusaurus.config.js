export default {
  title: 'Handbook',
  url: 'https://example.org',
  baseUrl: '/handbook/',
  trailingSlash: true,
  future: { v4: true, faster: true },
  presets: [['classic', { docs: { routeBasePath: '/' }, blog: false }]],
  themeConfig: { colorMode: { respectPrefersColorScheme: true } },
  scripts: [{ src: '/handbook/faultscope/fault-scope.js', async: true }],
};
