// Uses the npm package's type declarations. `hosts.test.mjs` checks this file with the TypeScript compiler.

import { defineFaultScope, type Verdict } from 'faultscope';

await defineFaultScope({ baseUrl: '/faultscope/' });
const embed = document.createElement('fault-scope');
document.body.append(embed);
await embed.seek({ time: '350ms' });
embed.addEventListener('lessonstep', (event) => event.detail.step satisfies number);
embed.addEventListener('violation', (event) => event.detail satisfies Verdict);
embed.addEventListener('error', (event) => event.detail.message satisfies string);
embed.addEventListener('click', (event) => event satisfies MouseEvent);

// @ts-expect-error: a position needs a unit.
await embed.seek(3);
// @ts-expect-error: the state is read-only.
embed.currentTime = 1;
