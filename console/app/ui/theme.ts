// The color theme, which the browser remembers.

const KEY = "felix.theme";

/** The label of each theme. */
export const THEMES = { system: "System", light: "Light", dark: "Dark" } as const;

export type Theme = keyof typeof THEMES;

/** The theme that the user chose last. */
export function savedTheme(): Theme {
  return (localStorage.getItem(KEY) ?? "system") as Theme;
}

/** Shows and stores a theme. */
export function applyTheme(theme: Theme): void {
  document.documentElement.dataset["theme"] = theme;
  localStorage.setItem(KEY, theme);
}
