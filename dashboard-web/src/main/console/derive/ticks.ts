/** Labels of a time axis. */

const DAY_SECONDS = 86_400;

/** Only as exact as the step between two ticks needs. Midnight shows the date. */
export function tickLabel(seconds: number, stepSeconds: number, language: string): string {
  const at = new Date(seconds * 1000);
  const isMidnight = at.getHours() + at.getMinutes() + at.getSeconds() === 0;
  if (stepSeconds >= DAY_SECONDS || isMidnight) return at.toLocaleDateString(language, { month: 'short', day: 'numeric' });
  return at.toLocaleTimeString(language, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23', second: stepSeconds < 60 ? '2-digit' : undefined });
}
