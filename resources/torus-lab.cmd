@rem Runs Torus Lab from a terminal. Without the leading --, Electron exits if an argument follows one such as user:1.
@"%~dp0Torus Lab.exe" -- %*
