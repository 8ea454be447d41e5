import { render } from 'preact';
import { App } from './app';
import './style/style.css';
import { apply } from './ui/theme';
import { remember } from './ui/who';
import { tag } from './words/words';

apply();
document.documentElement.lang = tag();
void remember();
render(<App />, document.getElementById('console')!);
// A link that is pasted into an open tab changes only the fragment.
addEventListener('hashchange', () => { if (location.hash.startsWith('#token=')) location.reload(); });
