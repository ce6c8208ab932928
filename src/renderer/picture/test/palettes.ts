/** The dark and light palettes with resolved colours, for rendering without a DOM. */
import type { Palette } from '../figure/standalone'

export const DARK: Palette = {
  bg: '#0d0f12',
  panel: '#121519',
  raised: '#1b2026',
  line: '#22272e',
  'line-2': '#343b45',
  'line-3': '#626c79',
  fg: '#e8ebef',
  'fg-2': '#a9b1bc',
  'fg-3': '#858e9b',
  accent: '#56b4e9',
  'on-accent': '#05131c',
  ok: '#2db88f',
  warn: '#e69f00',
  'warn-fill': '#e69f00',
  bad: '#f0743e',
  move: '#d88fb9',
  'accent-soft': 'rgba(86,180,233,.13)',
  'warn-soft': 'rgba(230,159,0,.12)',
  'bad-soft': 'rgba(240,116,62,.12)',
  'move-soft': 'rgba(216,143,185,.14)'
}

export const LIGHT: Palette = {
  bg: '#f6f7f9',
  panel: '#ffffff',
  raised: '#eef0f3',
  line: '#e2e5ea',
  'line-2': '#c9ced6',
  'line-3': '#868e9a',
  fg: '#14171c',
  'fg-2': '#474e59',
  'fg-3': '#5f6773',
  accent: '#0068a8',
  'on-accent': '#ffffff',
  ok: '#00735a',
  warn: '#855600',
  'warn-fill': '#b87700',
  bad: '#b04400',
  move: '#963c71',
  'accent-soft': 'rgba(0,104,168,.09)',
  'warn-soft': 'rgba(230,159,0,.14)',
  'bad-soft': 'rgba(176,68,0,.10)',
  'move-soft': 'rgba(150,60,113,.10)'
}
