import { ask } from './api.js';
import { facts, fill, h } from './dom.js';
import { bytes, count, instant } from './format.js';

/**
 * @typedef {{ running: boolean, lastCutMs: number | null, copiedBytes: number, remainingOffsets: number,
 *   missedOffsets: number, problem: string, restorePhase: string, restoreProblem: string }} Backup
 */

/**
 * @param {HTMLElement} root
 * @param {{ every: (ms: number, work: () => Promise<void>) => void, signal?: AbortSignal, alsoNo?: boolean }} page
 */
export function backup(root, page) {
  page.every(5000, async () => {
    /** @type {Backup} */
    const status = await ask('/api/v1/backup', page);
    fill(root,
      facts([
        ['Newest cut', status.lastCutMs === null ? 'none' : instant(status.lastCutMs)],
        ['State', status.running ? `running, ${count(status.remainingOffsets)} offsets left` : 'idle'],
        ['Copied', bytes(status.copiedBytes)], ['Missed offsets', count(status.missedOffsets)], ['Restore', status.restorePhase],
      ]),
      ...(status.problem === '' ? [] : [h('p', {}, `Last error: ${status.problem}`)]),
      ...(status.restoreProblem === '' ? [] : [h('p', {}, `The restore cannot go on: ${status.restoreProblem}`)]));
  });
  return 'Backup';
}
