// Indents JSON. Only white space between tokens changes, so numbers, escapes and the order of keys stay as written.

const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

/** Deeper levels are not indented further, which keeps the result's size linear. */
const DEEPEST = 20;

/**
 * @param {string} text
 * @returns {string | null} null unless the text is a JSON object or array
 */
export function indentJson(text) {
  if (!/^\s*[{[]/.test(text)) {
    return null;
  }
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  let depth = 0;
  let result = '';
  const newLine = () => '\n' + '  '.repeat(Math.min(depth, DEEPEST));
  for (const [token] of text.matchAll(TOKEN)) {
    if (token === '{' || token === '[') {
      depth++;
      result += token + newLine();
    } else if (token === '}' || token === ']') {
      depth--;
      result += newLine() + token;
    } else {
      result += token === ',' ? ',' + newLine() : token === ':' ? ': ' : token;
    }
  }
  return result;
}
