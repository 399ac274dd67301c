// Imitates the page translation of browsers. The "translation" of a text is that text in upper case.

{
  const isTranslatable = (node) => node.nodeType === Node.TEXT_NODE && /[a-z]/.test(node.data);
  const upperCase = (text) => text.replace(/[a-z]/g, (letter) => letter.toUpperCase());
  const isSentence = (element) =>
    [...element.children].every((child) => getComputedStyle(child).display === 'inline');

  // Each translates the text directly inside an element, in which adjacent text nodes count as one.
  const translators = {
    // Chrome, and Edge within a sentence, put `font` elements in place of the text nodes.
    replacing(element) {
      element.normalize();
      for (const node of [...element.childNodes].filter(isTranslatable)) {
        const font = document.createElement('font');
        font.appendChild(document.createElement('font')).textContent = upperCase(node.data);
        element.insertBefore(font, node);
        element.removeChild(node);
      }
    },
    // Firefox, and Edge elsewhere, overwrite the text nodes in order, and drop those that are left over.
    overwriting(element) {
      const nodes = [...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE);
      nodes[0].nodeValue = upperCase(nodes.map((node) => node.data).join(''));
      for (const node of nodes.slice(1)) element.removeChild(node);
    },
  };

  // Translates all text that is new, and returns the number of elements that had some.
  window.translatePage = (name) => {
    const elements = [...document.querySelectorAll(':is(#app, .home) :not(textarea, svg *)')].filter(
      (element) => element.translate && [...element.childNodes].some(isTranslatable),
    );
    for (const element of elements) {
      translators[name](element);
      // Another language has another word order.
      if (isSentence(element) && !element.contains(document.activeElement))
        element.append(element.firstChild);
    }
    return elements.length;
  };

  // Returns what no translation changes: the page's characters, without their case and order.
  window.pageCharacters = () => [...upperCase(document.getElementById('app').textContent)].sort().join('');
}
