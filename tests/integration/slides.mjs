// Presents the slide shows in `examples/embedding` with the keyboard and the mouse. They all have the same slides.

import assert from 'node:assert/strict';

export const SCREENS = [
  { width: 1366, height: 768 },
  { width: 1280, height: 720 },
];

const CURRENT_SLIDE = 'section.present, .bespoke-marp-active section';
const PLAY = /^Play/;

const until = async (locator, condition) =>
  locator.page().waitForFunction(condition, await locator.elementHandle());

/** Presses `key`, waits for the slide with `title`, checks its layout and returns its embed. */
async function turnTo(page, key, title) {
  await page.keyboard.press(key);
  const slide = page.locator(CURRENT_SLIDE).filter({ has: page.getByRole('heading', { name: title }) });
  // Hovering waits for the slide's transition to end.
  await slide.locator('fault-scope').hover();
  await until(
    slide.locator('fault-scope'),
    (embed) => embed.ready && !embed.shadowRoot.querySelector('.card'),
  );
  const layout = await slide.evaluate((slide) => {
    const bounds = (slide.closest('.slides') ?? slide).getBoundingClientRect();
    const boxes = [...slide.querySelectorAll('fault-scope, h2, p')].map((element) =>
      element.getBoundingClientRect(),
    );
    const embed = slide.querySelector('fault-scope').getBoundingClientRect();
    return {
      fits: boxes.every(({ top, bottom }) => top >= bounds.top - 1 && bottom <= bounds.bottom + 1),
      isLarge: embed.width > 0.7 * bounds.width && embed.height > 0.5 * bounds.height,
      hasCodeBox: [...slide.querySelectorAll('pre, marp-pre, .sourceCode, .code-copy-button')].some((box) =>
        box.checkVisibility({ visibilityProperty: true }),
      ),
    };
  });
  assert.deepEqual(layout, { fits: true, isLarge: true, hasCodeBox: false });
  return slide.locator('fault-scope');
}

/** Clicks a point of an embed's frame at its position on the screen. Playwright would ignore the frame's scale. */
async function clickPoint(embed, [x, y]) {
  const point = await embed.locator('iframe').evaluate(
    (frame, [x, y]) => {
      const { left, top, width } = frame.getBoundingClientRect();
      return [left + (x * width) / frame.offsetWidth, top + (y * width) / frame.offsetWidth];
    },
    [x, y],
  );
  await embed.page().mouse.click(...point);
}

/** Clicks a button, which must be in view without scrolling. */
async function clickButton(embed, name) {
  await clickPoint(
    embed,
    await embed
      .frameLocator('iframe')
      .getByRole('button', { name })
      .evaluate((button) => {
        const { x, y, width, height } = button.getBoundingClientRect();
        return [x + width / 2, y + height / 2];
      }),
  );
}

/** Clicks the label of a node in the diagram. */
async function clickNode(embed, name) {
  await clickPoint(
    embed,
    await embed
      .frameLocator('iframe')
      .locator('.diagram canvas')
      .evaluate((canvas, name) => {
        const svg = new DOMParser().parseFromString(faultscope_scene_svg(), 'image/svg+xml');
        const label = [...svg.querySelectorAll('text')].find((text) => text.textContent === name);
        return ['x', 'y'].map(
          (axis) => canvas.getBoundingClientRect()[axis] + Number(label.getAttribute(axis)),
        );
      }, name),
  );
}

async function checkLesson(embed) {
  // The deck must not take this key.
  await embed.frameLocator('iframe').getByRole('button', { name: PLAY }).press('Space');
  // While a step plays, Next only completes it.
  await until(embed, (embed) => embed.currentStep > 3 && embed.paused);
  await clickButton(embed, 'Next');
  await until(embed, (embed) => embed.lessonStep === 2);
  await embed.frameLocator('iframe').getByRole('button', { name: 'Finish' }).waitFor();
  await embed.page().keyboard.press('PageDown');
  await until(embed, (embed) => embed.ended);
}

async function checkRun(embed) {
  await clickNode(embed, 'n3');
  await embed.page().keyboard.press('c');
  await until(embed, (embed) => embed.currentRun.includes('crash.n3'));
  await embed.evaluate((embed) => embed.play());
}

/** Goes through a deck from its title slide, and uses each embed. */
export async function checkDeck(page, screen) {
  await page.setViewportSize(screen);
  await page.locator(CURRENT_SLIDE).waitFor();
  await checkLesson(await turnTo(page, 'ArrowRight', 'A lesson'));
  await checkRun(await turnTo(page, 'PageDown', 'A run'));

  const sized = await turnTo(page, 'PageDown', 'A fixed height');
  assert.equal(await sized.evaluate((embed) => embed.offsetHeight), 400);
  // The run was left while it played.
  await page.locator('fault-scope').nth(1).locator('iframe').waitFor({ state: 'detached' });
  await clickButton(sized, PLAY);
  await sized.frameLocator('iframe').getByText('wins the first election').first().waitFor();
  await page.keyboard.press('Escape');
  await until(sized, (embed) => !embed.shadowRoot.activeElement?.matches('iframe'));

  const practice = await turnTo(page, 'ArrowRight', 'Your turn');
  await clickPoint(practice, [4, 4]);
  const check = practice.frameLocator('iframe').getByRole('button', { name: 'Check' });
  assert.ok(
    await check.evaluate((button) => button.getBoundingClientRect().bottom <= innerHeight),
    'Check is in view',
  );
  await turnTo(page, 'PageUp', 'A fixed height');
}
