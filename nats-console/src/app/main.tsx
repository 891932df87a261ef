import '../ui/base.css';
import '../ui/components.css';
import '../ui/controls.css';
import './app.css';
import { createRoot } from 'react-dom/client';
import { App } from './App';
import { applyStoredTheme } from './ThemeSwitch';

applyStoredTheme();
const root = document.getElementById('root');
if (root) {
  createRoot(root).render(<App />);
}
